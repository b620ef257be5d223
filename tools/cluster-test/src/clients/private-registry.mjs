/** A registry that needs the login ci:PASSWORD. It has one image, with the files of /layer/layer.tar. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const blobs = new Map();
function add(type, content) {
  const digest = `sha256:${hash('sha256', content)}`;
  const mediaType = `application/vnd.oci.image.${type}`;
  blobs.set(digest, { mediaType, content });
  return { mediaType, digest, size: content.length };
}
const layer = add('layer.v1.tar', readFileSync('/layer/layer.tar'));
const image = {
  os: 'linux',
  architecture: process.arch.replace('x64', 'amd64'),
  config: { Entrypoint: ['/bin/echo', 'entrypoint'], Env: ['PATH=/bin'] },
  rootfs: { type: 'layers', diff_ids: [layer.digest] },
};
const config = add('config.v1+json', JSON.stringify(image));
const manifest = add(
  'manifest.v1+json',
  JSON.stringify({ schemaVersion: 2, config, layers: [layer] }),
);

createServer(({ url, headers }, response) => {
  if (headers.authorization !== `Basic ${btoa(`ci:${process.env.PASSWORD}`)}`) {
    response.writeHead(401, { 'www-authenticate': 'Basic realm="private"' }).end();
    return;
  }
  const { mediaType, content } = blobs.get(url.split('/').at(-1)) ?? blobs.get(manifest.digest);
  response
    .writeHead(200, { 'content-type': mediaType, 'content-length': content.length })
    .end(content);
}).listen(Number(process.env.PORT), '127.0.0.1');
