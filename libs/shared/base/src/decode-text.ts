/**
 * The text of a file that a person has written. It is UTF-8, unless it starts with the byte order
 * mark of UTF-16, as files from PowerShell do. The mark isn't part of the text.
 *
 * @param options.fatal throws a TypeError for invalid bytes, instead of replacing them
 */
export function decodeText(bytes: Uint8Array, options: { readonly fatal?: boolean } = {}): string {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return new TextDecoder('utf-16le', options).decode(bytes);
  if (first === 0xfe && second === 0xff) return new TextDecoder('utf-16be', options).decode(bytes);
  return new TextDecoder('utf-8', options).decode(bytes);
}
