/** The endpoints for previews. Read next: previews.ts. */
import type { ApiServer } from '../common/http/api-server.ts';
import { emptyResponse, jsonResponse, problemResponses } from '../common/http/schemas/responses.ts';
import {
  abandonPreview,
  closePreview,
  listPreviews,
  openPreview,
  type PreviewDeps,
} from './previews.ts';
import { abandonBody, openQuery, previewParams } from './schemas.ts';

const url = '/api/v1/previews/:pool/:name';

export function previewRoutes(server: ApiServer, deps: PreviewDeps): void {
  server.get('/api/v1/previews', {
    config: {
      action: 'preview.list',
      role: 'reader',
      target: { kind: 'none' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'listPreviews',
      summary: 'List the namespaces of your pools, with their previews',
      response: { 200: jsonResponse('All of them.', 'PreviewList'), ...problemResponses() },
    },
    handler: async ({ caller }) => ({ items: await listPreviews(deps, caller) }),
  });
  server.put(url, {
    config: {
      action: 'preview.open',
      role: 'deployer',
      target: { kind: 'preview', name: 'path.name', pool: 'path.pool' },
      previews: 'while-open',
    },
    schema: {
      operationId: 'openPreview',
      summary: 'Open a preview, or renew it',
      description:
        'Lends a free namespace to this name, or renews the expiry of its open preview. A full pool evicts nothing. Send the `id` in the header `X-Preview-ID` of all further requests: they then only reach this namespace, and get 410 once the preview is closed.',
      params: previewParams,
      querystring: openQuery,
      response: {
        200: jsonResponse('The open preview.', 'Preview'),
        202: jsonResponse('The name is still opening or closing. Repeat the request.', 'Preview'),
        ...problemResponses('not-found', 'forbidden', 'quota-exceeded'),
      },
    },
    handler: async ({ caller, params: key, query }, reply) => {
      const preview = await openPreview(deps, caller, key, query.opener);
      return reply.code(preview.state === 'open' ? 200 : 202).send(preview);
    },
  });
  server.delete(url, {
    config: {
      action: 'preview.close',
      role: 'deployer',
      target: { kind: 'preview', name: 'path.name', pool: 'path.pool' },
      previews: 'even-if-closed',
    },
    schema: {
      operationId: 'closePreview',
      summary: 'Close a preview',
      description: 'A worker then deletes its deployments, databases, data and secrets.',
      params: previewParams,
      response: {
        204: emptyResponse('The preview is closing, or there is none of this name.'),
        ...problemResponses('not-found'),
      },
    },
    handler: async (request, reply) => {
      await closePreview(deps, request.caller, request.params);
      return reply.code(204).send(null);
    },
  });
  abandonRoute(server, deps);
}

/** This isn't an option of DELETE, because an older API would ignore it, and close any preview. */
function abandonRoute(server: ApiServer, deps: PreviewDeps): void {
  server.post(`${url}/abandon`, {
    config: {
      action: 'preview.abandon',
      role: 'deployer',
      target: { kind: 'preview', name: 'path.name', pool: 'path.pool' },
      previews: 'while-open',
    },
    schema: {
      operationId: 'abandonPreview',
      summary: 'Close a preview that nobody has used',
      description:
        'Only closes it if every request to open or renew it had this `opener`, and if it never had a deployment or a database. Its secrets are deleted.',
      params: previewParams,
      body: abandonBody,
      response: {
        204: emptyResponse('The preview is closing, or there is none of this name.'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async ({ caller, params: key, body }, reply) => {
      await abandonPreview(deps, caller, key, body.opener);
      return reply.code(204).send(null);
    },
  });
}
