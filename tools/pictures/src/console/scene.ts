/** One screenshot: a page, the API's responses, and what to do before it is taken. */
import type { Responses } from './responses.ts';

export type Scene = {
  readonly path: string;
  readonly responses?: Responses;
  /** `late`: the API fails after the page is filled. */
  readonly outage?: 'hangs' | 'fails' | 'late';
  readonly signIn?: 'name';
  /** The name of a button to press, or the label of a field and its text. */
  readonly steps?: readonly (string | readonly [label: string, text: string])[];
  /** Text to wait for after the steps. Default: any dialog. */
  readonly shows?: string;
};
