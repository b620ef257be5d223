import { Button, Text } from '@mantine/core';
import { Component, type ReactNode } from 'react';

/** Pages and dialogs are loaded on demand. That fails during an outage, and after an upgrade. */
export class ErrorBoundary extends Component<{ readonly children: ReactNode }> {
  override state = { hasFailed: false };

  static getDerivedStateFromError() {
    return { hasFailed: true };
  }

  override render() {
    if (!this.state.hasFailed) return this.props.children;
    return (
      <div className="not-loaded" role="alert">
        <Text>This part of the console could not be loaded.</Text>
        <Button onClick={() => location.reload()}>Reload the page</Button>
      </div>
    );
  }
}
