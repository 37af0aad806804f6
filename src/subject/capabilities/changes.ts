import type { HttpCall } from '../../domain/diagnosis/query.js';
import type { Target } from '../../domain/ids.js';

/**
 * Optional support for two kinds of repair step that need knowledge of the service: changing a runtime setting and
 * making an administrative call. See docs/changes.md.
 */
export interface ChangeSupport<P> {
  /**
   * Returns the calls that read and write one runtime setting of a node, or the reason why Medic may not change the
   * setting.
   */
  getSettingAccess?(state: P, target: Target, name: string): SettingAccess | { readonly refusal: string };
  /** The routine administrative calls that a plan may make. */
  readonly adminCalls?: readonly AdminCall[];
}

export interface SettingAccess {
  readonly read: HttpCall;
  /** Extracts the value from the response to `read`. Returns `null` if the service has no such setting. */
  parse(body: string): string | null;
  /**
   * Builds the call that sets a value. `prior` is the previous value, from which the setting's data type is inferred.
   */
  write(value: string, prior: string): HttpCall;
}

export interface AdminCall {
  readonly name: string;
  /** What the call does, in one line for the model and the approver. */
  readonly description: string;
  /** The roles of the nodes that accept the call. */
  readonly roles: readonly string[];
  call(node: Target): HttpCall;
  /** The call that reverses this administrative call. Omitted if there is nothing to roll back. */
  readonly inverse?: { readonly description: string; call(node: Target): HttpCall };
}
