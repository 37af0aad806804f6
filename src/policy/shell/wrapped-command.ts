import type { Word } from '../classifier.js';
import type { Shell } from './dialect.js';

export type WrappedCommand =
  /** The wrapper starts nothing with these arguments. */
  | { readonly kind: 'nothing' }
  /** If `transparent` is true, the wrapper only starts the commands in `runs`, so only those are classified. */
  | {
      readonly kind: 'runs';
      readonly runs: readonly Invocation[];
      readonly transparent: boolean;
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
