/** Shows a notification for each accepted change, which follows the change to its end. */
import '@mantine/notifications/styles.css';
import './notifier.css';
import { Text } from '@mantine/core';
import { Notifications, notifications, notificationsStore } from '@mantine/notifications';
import { IconCheck, IconExclamationMark, IconRefresh } from '@tabler/icons-react';
import { useQueryClient } from '@tanstack/react-query';
import type { ApiClient } from '@windlass/api-client';
import { newUuid } from '@windlass/base';
import { useEffect } from 'react';
import { StepCommands } from '../components/step-commands.tsx';
import { PageLink } from '../components/text.tsx';
import type { Accepted } from './dialog.ts';
import { followChanges, type Progress } from './follow.ts';

/** Each holds a connection, and a browser opens only six to a server without HTTP/2. */
const NOTIFICATIONS_MAX = 3;
/** Long enough to read it. Problems stay until they are dismissed. */
const SUCCESS_MS = 8_000;

const icons = {
  progress: IconRefresh,
  healthy: IconCheck,
  warning: IconExclamationMark,
  critical: IconExclamationMark,
};

export default function Notifier(props: { readonly newest: Accepted; readonly api: ApiClient }) {
  const { newest, api } = props;
  const queryClient = useQueryClient();
  useEffect(() => {
    void notify(api, newest, () => void queryClient.invalidateQueries({ queryKey: ['poll'] }));
  }, [api, newest, queryClient]);
  return <Notifications withinPortal={false} transitionDuration={0} allowDragDismiss={false} />;
}

async function notify(api: ApiClient, { text, follow = [] }: Accepted, refresh: () => void) {
  const shown = notificationsStore.getState().notifications;
  const leaving = shown.find((each) => each['data-tone'] === 'healthy') ?? shown[0];
  if (shown.length >= NOTIFICATIONS_MAX && leaving?.id) notifications.hide(leaving.id);

  const id = newUuid();
  const toData = ({ tone, message, next, path }: Progress) => {
    const Icon = icons[tone];
    return {
      id,
      title: text,
      message: (
        <>
          <Text lineClamp={5} inherit>
            {message}
          </Text>
          <StepCommands steps={next} />
          {path && tone !== 'healthy' && <PageLink to={path}>View details</PageLink>}
        </>
      ),
      icon: <Icon size={18} />,
      autoClose: tone === 'healthy' && SUCCESS_MS,
      'data-tone': tone,
    };
  };
  const changes = [follow].flat();
  const dismissed = new AbortController();
  notifications.show({
    ...toData(
      changes.length > 0
        ? { tone: 'progress', message: 'Accepted. Applying the change…' }
        : { tone: 'healthy', message: '' },
    ),
    // The host's live region announces it.
    role: 'group',
    withBorder: true,
    radius: 'lg',
    closeButtonProps: { 'aria-label': 'Dismiss' },
    onClose: () => dismissed.abort(),
  });
  await followChanges(api, changes, dismissed.signal, (progress) => {
    notifications.update(toData(progress));
    refresh();
  });
}
