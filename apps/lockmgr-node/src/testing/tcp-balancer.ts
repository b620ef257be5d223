/** Stands in for a Kubernetes Service: picks a server for each TCP connection. Stops after the test. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** @param getTarget gets the number of the connection, from 0, and returns host:port */
export async function startTcpBalancer(getTarget: (connection: number) => string) {
  const sockets: Socket[] = [];
  const server = createServer({ noDelay: true }, (near) => {
    const { hostname, port } = new URL(`tcp://${getTarget(sockets.length)}`);
    const far = connect({ host: hostname, port: Number(port), noDelay: true });
    near.on('error', () => far.destroy()).on('close', () => far.destroy());
    far.on('error', () => near.destroy());
    near.pipe(far).pipe(near);
    sockets.push(near);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const dropConnections = () => {
    for (const socket of sockets) socket.destroy();
  };
  onTestFinished(() => {
    server.close();
    dropConnections();
  });
  const { port } = server.address() as AddressInfo;
  return { address: `127.0.0.1:${port}`, connections: () => sockets.length, dropConnections };
}
