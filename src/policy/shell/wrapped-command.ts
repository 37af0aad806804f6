import type { Word } from '../classifier.js';
import type { Shell } from './dialect.js';

/** Describes what a wrapper program would start. */
export type WrappedCommand =
  /** The wrapper starts nothing with these arguments. */
  | { readonly kind: 'nothing' }
  /**
   * The wrapper starts the commands in `runs`. If `transparent` is true, it does nothing else, so only those commands
   * are classified.
   */
  | {
      readonly kind: 'runs';
      readonly runs: readonly Invocation[];
      readonly transparent: boolean;
      /** The host that the wrapper connects to. */
      readonly host?: string;
      /** The wrapper runs the command once for each input item. */
      readonly often?: true;
    }
  /** The command that would be started cannot be determined. */
  | { readonly kind: 'unclear'; readonly reason: string };

export type Invocation =
  | {
      readonly kind: 'argv';
      readonly words: readonly Word[];
      /** Names of the variables set in the started command's environment. */
      readonly env: readonly string[];
      readonly where?: string;
    }
  | { readonly kind: 'script'; readonly text: string; readonly shell: Shell; readonly where?: string };
