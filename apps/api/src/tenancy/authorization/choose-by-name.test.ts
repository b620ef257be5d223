import { splitIdentifier } from '@windlass/team-model';
import { expect, it } from 'vitest';
import { chooseByName } from './choose-by-name.ts';

/** @param text such as `web in shop`, or `deleted web.shop in shop` */
function toIdentity(text: string) {
  const [name = '', , namespace = ''] = text.replace('deleted ', '').split(' ');
  return { name, namespace, userId: 'ada', isDeleted: text.startsWith('deleted ') };
}

/** @param request a method and a name, and then the namespace of the body, if it has one */
function choose(request: string, visible: readonly string[], hidden: readonly string[] = []) {
  const [method, name = '', inBody = null] = request.split(' ');
  return chooseByName(
    { name, namespace: splitIdentifier(name).namespace ?? inBody },
    { visible: visible.map(toIdentity), hidden: hidden.map(toIdentity) },
    { creates: method === 'PUT' || undefined, defaultNamespace: 'default' },
  );
}

it.each([
  ['GET web.shop', ['web in shop'], 'web in shop'],
  ['GET web.shop', ['web in blog'], null],
  ['GET web.shop', ['deleted web in shop'], 'deleted web in shop'],
  ['GET web.shop', ['deleted web.shop in shop', 'web in shop'], 'web in shop'],
  ['GET web', ['web.default in default'], 'web.default in default'],
  ['GET web', ['web in shop', 'web.default in default'], 'web in shop'],
  ['GET web', ['deleted web in default', 'web.default in default'], 'web.default in default'],
  ['DELETE web', ['deleted web in shop', 'web.default in default'], 'deleted web in shop'],
  ['PUT web', ['deleted web in shop', 'web.default in default'], 'web.default in default'],
  ['PUT web shop', ['web.shop in shop'], 'web.shop in shop'],
  ['PUT web shop', ['web in prod', 'web.shop in shop'], 'web in prod'],
  ['PUT web.shop', ['deleted web in shop'], null],
])('%s, with %j, means %s', (request, visible, expected) => {
  expect(choose(request, visible).resource).toEqual(expected && toIdentity(expected));
});

it("chooses the caller's own resource, whatever other teams have", () => {
  expect(choose('PUT web shop', ['web.shop in shop'], ['web in blog'])).toEqual({
    resource: toIdentity('web.shop in shop'),
    hiddenResource: null,
  });
  expect(choose('GET web.blog', [], ['web in blog'])).toEqual({
    resource: null,
    hiddenResource: toIdentity('web in blog'),
  });
});
