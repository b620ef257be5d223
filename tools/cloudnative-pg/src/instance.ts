/**
 * The instance manager of one pod: an HTTPS server on port 8000 of the pod's address. It also
 * forwards PostgreSQL's port to a real server, if there is one.
 *
 * The operator uses a fixed port for all pods, so each pod needs its own address in 127.0.0.0/8.
 * Linux can listen on all of them without configuration.
 */
import { randomInt } from 'node:crypto';
import { createServer as createHttpsServer } from 'node:https';
import { connect, createServer as createTcpServer, type Server, type Socket } from 'node:net';

export type Instance = {
  /** The pod's address. */
  readonly address: string;
  readonly close: () => Promise<void>;
};

export type InstanceOptions = {
  readonly certificate: string;
  readonly privateKey: string;
  /** The response for /pg/status. Null if there is no cluster. */
  readonly status: () => Promise<object | null>;
  /** The port on 127.0.0.1 of this database's PostgreSQL. Null if there is none. */
  readonly postgresPort: () => number | null;
};

const statusPort = 8000;
const postgresPort = 5432;
/** Collisions among four million addresses are rare. More failures have another cause. */
const attemptsMax = 20;

/** @throws if no address can be used, as on systems other than Linux */
export async function startInstance(options: InstanceOptions): Promise<Instance> {
  for (let attempts = 1; ; attempts += 1) {
    const address = randomAddress();
    try {
      return await listen(address, options);
    } catch (error) {
      if (attempts === attemptsMax) throw error;
    }
  }
}

/** An address from the upper half of 127.0.0.0/8, because people use the lower addresses. */
function randomAddress(): string {
  return `127.${randomInt(128, 256)}.${randomInt(256)}.${randomInt(1, 255)}`;
}

async function listen(address: string, options: InstanceOptions): Promise<Instance> {
  const status = statusServer(options);
  const postgres = postgresServer(options);
  await listenOn(status, address, statusPort);
  try {
    await listenOn(postgres, address, postgresPort);
  } catch (error) {
    await closed(status);
    throw error;
  }
  const sockets = new Set<Socket>();
  for (const server of [status, postgres]) {
    server.on('connection', (socket: Socket) => {
      sockets.add(socket);
      socket.once('close', () => sockets.delete(socket));
    });
  }
  return {
    address,
    close: async () => {
      const closing = [closed(status), closed(postgres)];
      for (const socket of sockets) socket.destroy();
      await Promise.all(closing);
    },
  };
}

function statusServer({ certificate, privateKey, status }: InstanceOptions): Server {
  return createHttpsServer({ cert: certificate, key: privateKey }, (request, response) => {
    const respond = async (): Promise<void> => {
      const body = request.url === '/pg/status' ? await status() : null;
      response.writeHead(body === null ? 404 : 200, { 'content-type': 'application/json' });
      response.end(body === null ? '' : JSON.stringify(body));
    };
    respond().catch((error: unknown) => {
      response.writeHead(500).end(String(error));
    });
  });
}

function postgresServer(options: InstanceOptions): Server {
  return createTcpServer((client) => {
    const port = options.postgresPort();
    if (port === null) {
      client.destroy();
      return;
    }
    const server = connect({ host: '127.0.0.1', port });
    client.pipe(server).pipe(client);
    client.on('error', () => server.destroy());
    server.on('error', () => client.destroy());
    client.once('close', () => server.destroy());
    server.once('close', () => client.destroy());
  });
}

function listenOn(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ host, port, exclusive: true }, () => {
      server.off('error', reject);
      resolve();
    });
  });
}

function closed(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
  });
}
