/**
 * A gRPC server with everything that our servers share: health, reflection, TLS, limits, metrics,
 * traces, errors from the registry, and a graceful shutdown.
 */
import { type ConnectionInjector, Server } from '@grpc/grpc-js';
import { formatAddress } from '@windlass/base';
import { findListenOptions, type Listeners, openListeners } from '@windlass/lifecycle';
import type { Log, Metrics } from '@windlass/telemetry';
import type { ServedService } from './handlers.ts';
import { defaultGrpcLimits, type GrpcLimits, serverOptions } from './limits.ts';
import { observeCalls } from './observe.ts';
import { addHealth, addReflection } from './standard-services.ts';
import { type ServerTlsFiles, watchServerCredentials } from './tls.ts';

export type GrpcServerOptions = {
  /** An address of this machine; `::` for all, of both IP families. */
  readonly address: string;
  /** 0: any free port. */
  readonly port: number;
  /** Created by serve(). */
  readonly services: readonly ServedService[];
  readonly log: Log;
  readonly metrics: Metrics;
  /** Null: plain text, for trusted networks or a service mesh. */
  readonly tls: ServerTlsFiles | null;
  readonly limits?: Partial<GrpcLimits>;
  /** On by default. Turn it off to hide the services from callers. */
  readonly reflection?: boolean;
  /** How often the TLS files are checked for changes. Default: reloadIntervalMs. */
  readonly reloadIntervalMs?: number;
};

export type RunningGrpcServer = {
  readonly port: number;
  /**
   * Rejects new calls, waits for those in flight, and cancels the rest at the deadline. The app
   * must end its own long streams.
   */
  readonly close: (deadlineMs: number) => Promise<void>;
};

/** Time for connections to close after they were cancelled. */
const forceCloseMs = 500;

/** Rejects if the address isn't available, or the TLS files aren't valid. */
export async function startGrpcServer(options: GrpcServerOptions): Promise<RunningGrpcServer> {
  const { log, metrics } = options;
  const limits = { ...defaultGrpcLimits, ...options.limits };
  const server = new Server(serverOptions(limits));
  const observe = observeCalls(log, metrics);
  for (const { definition, implementation } of options.services) {
    server.addService(definition, implementation(log, observe));
  }
  const services = options.services.map(({ service }) => service);
  const stopHealth = addHealth({ server, log, observe }, services);
  if (options.reflection !== false) addReflection({ server, log, observe }, services);
  const { credentials, stop } = watchServerCredentials(options.tls, log, options.reloadIntervalMs);
  const injector = server.createConnectionInjector(credentials);
  const listeners = await listen(injector, options).catch((error: unknown) => {
    stop();
    const address = formatAddress(options.address, options.port);
    throw new Error(`cannot listen on ${address}`, { cause: error });
  });
  return {
    port: listeners.port,
    close: async (deadlineMs) => {
      stop();
      stopHealth();
      await closeConnections(injector, listeners, deadlineMs, log);
      server.forceShutdown();
    },
  };
}

/** Replaces `bindAsync` of grpc-js, which opens only one listener. */
async function listen(
  injector: ConnectionInjector,
  { address, port }: GrpcServerOptions,
): Promise<Listeners> {
  const options = await findListenOptions(address, port);
  return openListeners(options, (socket) => injector.injectConnection(socket));
}

async function closeConnections(
  injector: ConnectionInjector,
  listeners: Listeners,
  deadlineMs: number,
  log: Log,
): Promise<void> {
  const { promise: gaveUp, resolve: giveUp } = Promise.withResolvers<void>();
  const late = setTimeout(
    () => log.warn('grpc_calls_broken_off', { deadline_ms: deadlineMs }),
    deadlineMs,
  );
  const last = setTimeout(giveUp, deadlineMs + forceCloseMs);
  // Closes idle connections now, and all others at the deadline. forceShutdown can't do that:
  // without channelz, it finds no connections.
  injector.drain(deadlineMs);
  await Promise.race([listeners.close(), gaveUp]);
  clearTimeout(late);
  clearTimeout(last);
}
