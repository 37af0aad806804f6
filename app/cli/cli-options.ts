import type { WorkerSettings } from '../worker/settings.js';

/** The flags that mean the same in every command that has them. */
export interface CliOptions {
  readonly home: string;
  readonly config?: string;
  readonly json?: boolean;
  readonly subject?: string;
  readonly by?: string;
  /** If omitted, Claude is used if it is set up, and otherwise the rules. */
  readonly reasoner?: WorkerSettings['reasoner'];
}
