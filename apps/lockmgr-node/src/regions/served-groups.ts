/**
 * Serves both groups of a node on one port. A client's call is for the global group if its scope is
 * GLOBAL. A call of a node or operator needs the metadata `windlass-group: regions`.
 */
import type { Metadata, UntypedServiceImplementation } from '@grpc/grpc-js';
import type { ServedService } from '@windlass/grpc';
import { decodeSessionRequest, LockScope } from '@windlass/lock-wire';
import { isForRegions } from '../peers/routes.ts';
import type { ByteStream } from '../services/relay.ts';

type AnyCall = { readonly metadata: Metadata; readonly request?: unknown };
type Handler = (call: AnyCall, callback: unknown) => void;

export function routeToGroups(regional: ServedService, regions: ServedService): ServedService {
  return {
    ...regional,
    implementation: (log, observe) => {
      const own = regional.implementation(log, observe);
      const other = regions.implementation(log, observe);
      const chosen = Object.keys(own).map((name) => {
        // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- both are of one service
        const [regionalHandler, globalHandler] = [own[name], other[name]] as [Handler, Handler];
        const route = name === 'session' ? routeSession : routeUnary;
        return [name, route(regionalHandler, globalHandler)];
      });
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- as grpc-js calls them
      return Object.fromEntries(chosen) as UntypedServiceImplementation;
    },
  };
}

function routeUnary(regional: Handler, global: Handler): Handler {
  return (call, callback) =>
    (isForRegions(call) || isGlobal(call.request) ? global : regional)(call, callback);
}

/** The first frame contains the scope of the session. */
function routeSession(regional: Handler, global: Handler) {
  return (stream: ByteStream, callback: unknown) => {
    if (isForRegions(stream)) {
      global(stream, callback);
      return;
    }
    const endEmptyStream = () => stream.end();
    stream.once('end', endEmptyStream);
    stream.once('data', (first: Buffer) => {
      stream.off('end', endEmptyStream);
      stream.pause();
      const decoded = decodeSessionRequest(first);
      const scope = decoded.ok ? decoded.value.hello?.scope : undefined;
      stream.unshift(first);
      // Resume before the handler runs, because it may pause the stream until it knows the leader.
      stream.resume();
      (scope === LockScope.Global ? global : regional)(stream, callback);
    });
  };
}

/** In some requests, the scope is in the lock to acquire or release. */
function isGlobal(request: unknown): boolean {
  const scope =
    getProperty(request, 'scope') ??
    getProperty(getProperty(request, 'acquire') ?? getProperty(request, 'release'), 'scope');
  return scope === LockScope.Global;
}

function getProperty(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
}
