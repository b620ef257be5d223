/**
 * Health and reflection, from the packages of the gRPC project. Their calls pass through
 * adapted-handler.ts, so they have the same metrics and errors as ours. They need no token, so a
 * caller must not be able to fill the memory with them.
 */
import { type DescFile, type DescService, fromBinary, toBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import type {
  Server,
  ServerDuplexStream,
  ServerWritableStream,
  ServiceDefinition,
  UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { ReflectionService } from '@grpc/reflection';
import { required } from '@windlass/base';
import type { Log } from '@windlass/telemetry';
import { HealthImplementation, service as healthService } from 'grpc-health-check';
import { type AnyHandler, adaptHandler, createErrorHandler } from './adapted-handler.ts';
import { GrpcError, type GrpcStatus } from './grpc-error.ts';
import type { CallObserver } from './observe.ts';
import { asBuffer, tryDecode } from './service-definition.ts';

type Target = { readonly server: Server; readonly log: Log; readonly observe: CallObserver };
type Watch = ServerWritableStream<{ service: string }, unknown>;

const healthName = 'grpc.health.v1.Health';

/** Returns a function that reports NOT_SERVING and ends all watches, for the shutdown. */
export function addHealth(target: Target, services: readonly DescService[]): () => void {
  const names = ['', ...services.map(({ typeName }) => typeName)];
  const health = new HealthImplementation();
  for (const name of names) health.setStatus(name, 'SERVING');
  const watches = new Set<Watch>();
  let isStopped = false;
  health.addToServer(
    adaptServer(target, (watch: Watch, handle) => {
      // The package keeps each name that was ever watched.
      if (!names.includes(watch.request.service)) watch.request.service = 'unknown';
      handle(watch);
      watches.add(watch);
      watch.once('cancelled', () => watches.delete(watch));
      if (isStopped) watch.end();
    }),
  );
  return () => {
    if (isStopped) return;
    isStopped = true;
    for (const name of names) health.setStatus(name, 'NOT_SERVING');
    for (const watch of watches) watch.end();
  };
}

export function addReflection(target: Target, services: readonly DescService[]): void {
  const health = required(healthService['Check'], 'the method Check').requestType;
  const fileDescriptorProtos = [
    ...health.fileDescriptorProtos.map(fixMapEntries),
    ...services.flatMap(({ file }) => encodeWithImports(file)),
  ];
  const reflection = new ReflectionService(
    { all: { ...health, fileDescriptorProtos } },
    { services: [healthName, ...services.map(({ typeName }) => typeName)].toSorted() },
  );
  reflection.addToServer(
    adaptServer(target, (stream: ServerDuplexStream<unknown, unknown>, handle) => {
      handle(stream);
      // The package responds without a limit, even if the caller doesn't read.
      stream.on('data', () => stream.writableNeedDrain && stream.pause());
      stream.on('drain', () => stream.resume());
    }),
  );
}

/** proto-loader omits `Entry` from the name of a map's type. grpcurl rejects such a file. */
function fixMapEntries(bytes: Buffer): Buffer {
  const file = fromBinary(FileDescriptorProtoSchema, bytes);
  for (const { field, nestedType } of file.messageType) {
    for (const entry of nestedType.filter(({ options }) => options?.mapEntry)) {
      for (const map of field) if (map.typeName === entry.name) map.typeName += 'Entry';
      entry.name += 'Entry';
    }
  }
  return asBuffer(toBinary(FileDescriptorProtoSchema, file));
}

function encodeWithImports(file: DescFile): Buffer[] {
  const bytes = asBuffer(toBinary(FileDescriptorProtoSchema, file.proto));
  return [bytes, ...file.dependencies.flatMap(encodeWithImports)];
}

/** What the packages get as their server. `onStream` runs for each streaming call. */
function adaptServer(
  { server, log, observe }: Target,
  onStream: (stream: never, handle: AnyHandler) => void,
): Pick<Server, 'addService'> {
  const addService = (definition: ServiceDefinition, handlers: UntypedServiceImplementation) => {
    for (const [name, method] of Object.entries(definition)) {
      const { path, requestStream, responseStream, responseSerialize: serialize } = method;
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- it matches its method
      const handle = (handlers[name] ?? handlers[method.originalName ?? '']) as AnyHandler;
      const streamKind = requestStream ? 'bidi_streaming' : 'server_streaming';
      const handler = adaptHandler({
        kind: responseStream ? streamKind : 'unary',
        handler: (input) =>
          // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- one kind per package
          responseStream ? onStream(input as never, handle) : call(handle, input),
        serialize,
        observer: observe(path),
        handleError: createErrorHandler(path, log),
      });
      const own = {
        ...method,
        requestDeserialize: (bytes: Buffer) => tryDecode(() => method.requestDeserialize(bytes)),
        responseSerialize: responseStream ? serialize : asBuffer,
      };
      server.addService({ [name]: own }, { [name]: handler });
    }
  };
  return { addService };
}

function call(handle: AnyHandler, request: unknown): Promise<unknown> {
  return new Promise((resolve, reject) => {
    handle({ request }, (error: GrpcStatus | null, response: unknown) => {
      if (error === null) resolve(response);
      // Drop the package's message, because it echoes a name of any length.
      else reject(new GrpcError(error.code, 'no such service'));
    });
  });
}
