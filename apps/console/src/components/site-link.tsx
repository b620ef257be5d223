import './site-link.css';
import { Anchor, Text } from '@mantine/core';
import { IconArrowUpRight } from '@tabler/icons-react';
import { formatUrl } from '../data/format.ts';

/** The URL of an application, below its name in a row. */
export function SiteLink({ url }: { readonly url: string }) {
  return (
    <Anchor
      className="site-link"
      href={url}
      title={url}
      target="_blank"
      rel="noreferrer"
      c="dimmed"
      fz={13}
    >
      <Text span inherit truncate>
        {formatUrl(url)}
      </Text>
      <IconArrowUpRight size={14} aria-hidden />
    </Anchor>
  );
}
