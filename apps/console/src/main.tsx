/** The entry point. Read next: session/sign-in.tsx, then app.tsx. */
import { MantineProvider } from '@mantine/core';
import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { required } from '@windlass/base';
import { createRoot } from 'react-dom/client';
import { App } from './app.tsx';
import { SignIn } from './session/sign-in.tsx';
import { cssVariables, theme } from './theme.ts';

const queryClient = new QueryClient({
  defaultOptions: {
    // The API client has its own retries. The API may be reachable while the browser is "offline".
    queries: { retry: false, networkMode: 'always' },
    mutations: { networkMode: 'always' },
  },
});

createRoot(required(document.getElementById('root'), 'the root element')).render(
  <MantineProvider theme={theme} cssVariablesResolver={cssVariables} defaultColorScheme="auto">
    <QueryClientProvider client={queryClient}>
      <SignIn>
        <App />
      </SignIn>
    </QueryClientProvider>
  </MantineProvider>,
);
