/** The entry point. Read next: session/sign-in.tsx, then app.tsx. */
import { MantineProvider } from '@mantine/core';
import { QueryClientProvider } from '@tanstack/react-query';
import { required } from '@windlass/base';
import { createRoot } from 'react-dom/client';
import { App } from './app.tsx';
import { queryClient } from './query-client.ts';
import { SignIn } from './session/sign-in.tsx';
import { cssVariables, theme } from './theme.ts';

createRoot(required(document.getElementById('root'), 'the root element')).render(
  <MantineProvider theme={theme} cssVariablesResolver={cssVariables} defaultColorScheme="auto">
    <QueryClientProvider client={queryClient}>
      <SignIn>
        <App />
      </SignIn>
    </QueryClientProvider>
  </MantineProvider>,
);
