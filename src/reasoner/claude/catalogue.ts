/** Everything that a model may refer to. It is given all of this, and its responses are checked against it. */
export interface Catalogue {
  /**
   * Causes with a built-in recovery check. A plan for another cause needs its own query to detect the fault. A cause
   * that is a check has no title, because the model can query the check, and is shown its message when it fails.
   */
  readonly causes: readonly { readonly class: string; readonly title?: string }[];
  /** Causes that resemble a resource shortage, and must be refuted before scaling, moving or restarting nodes. */
  readonly upstream: readonly string[];
  /** Actions within the agent's scope. */
  readonly actions: readonly {
    readonly name: string;
    readonly cures: readonly string[];
    /** What the action does, if its name does not say. */
    readonly title?: string;
    /** True if the action scales the service, moves replicas or leaders, or restarts a node. */
    readonly capacity: boolean;
  }[];
  /** Admin operations, such as `purge-memory`, that an `admin-call` repair step may run. Defaults to none. */
  readonly adminCalls?: readonly { readonly name: string; readonly description: string }[];
  readonly hosts: readonly string[];
  readonly apis: readonly string[];
  /** Example command lines that show the model which queries it can run. */
  readonly programs: readonly string[];
  /** Background knowledge about this type of system. */
  readonly context: string;
}
