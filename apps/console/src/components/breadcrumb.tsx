import { capitalize } from '../data/format.ts';
import { isInPool } from '../data/permissions.ts';
import { usePreviews } from '../data/previews.ts';
import { useSession } from '../session/session.ts';
import { PageLink } from './text.tsx';

/** Such as `Deployments / shop`. A pool's namespace is followed by its preview. */
export function Breadcrumb(props: {
  readonly list: 'deployments' | 'databases';
  readonly namespace: string | null | undefined;
}) {
  const { list, namespace } = props;
  const { me } = useSession();
  return (
    <>
      <PageLink to={`/${list}`}>{capitalize(list)}</PageLink>
      {namespace && ` / ${namespace}`}
      {namespace && isInPool(me, namespace) && <PreviewLink namespace={namespace} />}
    </>
  );
}

function PreviewLink({ namespace }: { readonly namespace: string }) {
  const name = usePreviews().data?.find((each) => each.namespace === namespace)?.name;
  if (!name) return null;
  return (
    <>
      {' / '}
      <PageLink to="/previews">Preview {name}</PageLink>
    </>
  );
}
