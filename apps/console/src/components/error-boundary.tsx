import { Anchor } from '@mantine/core';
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
      <p role="alert">
        This part of the console could not be loaded.{' '}
        <Anchor component="button" underline="always" onClick={() => location.reload()}>
          Reload the page
        </Anchor>
      </p>
    );
  }
}
