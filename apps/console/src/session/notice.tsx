/** The page before there is a session. */
import { Anchor, Card, Stack, Text, Title } from '@mantine/core';
import { guidePaths } from '@windlass/base';
import type { ReactNode } from 'react';
import { Logo } from '../components/navigation.tsx';
import { apiUrl } from '../data/api-url.ts';

type NoticeProps = {
  readonly title: string;
  readonly problem?: string;
  readonly children?: ReactNode;
};

export function Notice({ title, problem, children }: NoticeProps) {
  return (
    <Stack component="main" maw={432} mx="auto" px="md" py="16vh" gap="lg" align="center">
      <Logo />
      <Card w="100%" p="lg">
        <Stack>
          <Title fz={20}>{title}</Title>
          {problem !== undefined && <Text role="alert">{problem}</Text>}
          {children}
        </Stack>
      </Card>
      <Anchor href={`${apiUrl}${guidePaths.fromCompose}`}>Guide: From Compose to a URL</Anchor>
    </Stack>
  );
}
