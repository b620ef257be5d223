/** The page before there is a session. */
import { Stack, Text, Title } from '@mantine/core';
import type { ReactNode } from 'react';

type NoticeProps = {
  readonly title: string;
  readonly problem?: string;
  readonly children?: ReactNode;
};

export function Notice({ title, problem, children }: NoticeProps) {
  return (
    <Stack component="main" maw={440} mx="auto" px={16} py={64} gap={16} align="flex-start">
      <Title order={1}>{title}</Title>
      {problem !== undefined && (
        <Text role="alert" style={{ overflowWrap: 'anywhere' }}>
          {problem}
        </Text>
      )}
      {children}
    </Stack>
  );
}
