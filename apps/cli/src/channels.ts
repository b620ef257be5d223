/**
 * Kubernetes' WebSocket subprotocols `v4.channel.k8s.io` and `v5.channel.k8s.io`, which the API
 * relays unchanged. The first byte of each binary message is its channel, and the rest is its data.
 *
 * The source for commands is k8s.io/apimachinery/pkg/util/remotecommand/constants.go, and that for
 * tunnels is k8s.io/kubelet/pkg/cri/streaming/portforward/websocket.go.
 */

export type ChannelMessage = { readonly channel: number; readonly data: Buffer };

export const ExecChannel = {
  Stdin: 0,
  Stdout: 1,
  Stderr: 2,
  /** How the command has ended, as a Status object in JSON. */
  Status: 3,
  /** The size of the terminal, as `{Width, Height}` in JSON. */
  Resize: 4,
  /** Only in version 5. Its data is the number of the channel that has ended. */
  Close: 255,
} as const;

export const TunnelChannel = {
  /** The bytes of the TCP connection, in both directions. */
  Data: 0,
  /** Why the connection has failed, as text. */
  Error: 1,
} as const;

/** From the pod, each channel of a tunnel starts with the number of the port, in this many bytes. */
export const PORT_PREFIX_BYTES = 2;

export function encodeMessage(channel: number, data: Buffer): Buffer {
  return Buffer.concat([Buffer.of(channel), data]);
}

export function decodeMessage(bytes: Buffer): ChannelMessage {
  return { channel: Number(bytes[0]), data: Buffer.from(bytes.subarray(1)) };
}
