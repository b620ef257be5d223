import { temporaryFolder } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { deleteCandidateId, loadCandidateId } from './candidate-id.ts';

it('stays the same until the node is a member, and is never used again', async () => {
  const { path, remove } = temporaryFolder();
  let ids = 0;
  const newId = () => {
    ids += 1;
    return ids;
  };
  expect([await loadCandidateId(path, newId), await loadCandidateId(path, newId)]).toEqual([1, 1]);
  await deleteCandidateId(path);
  await deleteCandidateId(path);
  expect(await loadCandidateId(path, newId)).toBe(2);
  remove();
});
