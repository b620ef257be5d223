/** The types of an app's handlers for a service. Read next: adapted-handler.ts. */
import {
  type DescMethod,
  type DescService,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf';
import type { GenService, GenServiceMethods } from '@bufbuild/protobuf/codegenv2';
import type {
  ServerDuplexStream,
  ServerReadableStream,
  ServerWritableStream,
  ServiceDefinition,
  UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { Log } from '@windlass/telemetry';
import { type AnyHandler, adaptHandler, createErrorHandler } from './adapted-handler.ts';
import { type CallObserver, unobserved } from './observe.ts';
import { createResponseSerializer, defineMethod, getMethodPath } from './service-definition.ts';
import type { UnaryContext } from './unary-context.ts';

type Request<Method extends GenServiceMethods[string], Raw> = Raw extends true
  ? Buffer
  : MessageShape<Method['input']>;
type Response<Method extends GenServiceMethods[string], Raw> = Raw extends true
  ? Uint8Array
  : MessageInitShape<Method['output']>;

/** A handler of a stream may return a promise. If it rejects, the call ends. */
type Handler<Method extends GenServiceMethods[string], Raw> = {
  readonly unary: (
    request: Request<Method, Raw>,
    context: UnaryContext,
  ) => Response<Method, Raw> | Promise<Response<Method, Raw>>;
  readonly server_streaming: (
    stream: ServerWritableStream<Request<Method, Raw>, Response<Method, Raw>>,
  ) => unknown;
  readonly client_streaming: (
    stream: ServerReadableStream<Request<Method, Raw>, Response<Method, Raw>>,
  ) => Promise<Response<Method, Raw>>;
  readonly bidi_streaming: (
    stream: ServerDuplexStream<Request<Method, Raw>, Response<Method, Raw>>,
  ) => unknown;
}[Method['methodKind']];

export type Handlers<Methods extends GenServiceMethods, Raw extends string = never> = {
  readonly [Name in keyof Methods]: Handler<Methods[Name], Name extends Raw ? true : false>;
};

/** A service with its handlers, for startGrpcServer. */
export type ServedService = {
  readonly service: DescService;
  readonly definition: ServiceDefinition;
  readonly implementation: (log: Log, observe: CallObserver) => UntypedServiceImplementation;
};

/**
 * Binds handlers to a service. Methods in `raw` receive and return bytes. They must reject
 * malformed messages themselves. Raw streams have no metrics here.
 *
 * To reject a call, throw a GrpcError, a DomainError or a WindlassError. Any other error is a bug:
 * the caller gets INTERNAL, and the error is logged once.
 */
export function serve<
  Methods extends GenServiceMethods,
  Raw extends string & keyof Methods = never,
>(
  service: GenService<Methods>,
  handlers: Handlers<Methods, Raw>,
  options: { readonly raw?: readonly Raw[] } = {},
): ServedService {
  const raw: readonly string[] = options.raw ?? [];
  const define = (method: DescMethod) => defineMethod(method, raw.includes(method.localName));
  return {
    service,
    definition: Object.fromEntries(service.methods.map((each) => [each.localName, define(each)])),
    implementation: (log, observe) =>
      Object.fromEntries(
        service.methods.map((method) => {
          const { localName, methodKind: kind } = method;
          const path = getMethodPath(method);
          const isRaw = raw.includes(localName);
          const adaptedHandler = adaptHandler({
            kind,
            // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- Handlers ensures it
            handler: Reflect.get(handlers, localName) as AnyHandler,
            serialize: createResponseSerializer(method, isRaw),
            observer: isRaw && kind !== 'unary' ? unobserved : observe(path),
            handleError: createErrorHandler(path, log),
          });
          return [localName, adaptedHandler];
        }),
      ),
  };
}
