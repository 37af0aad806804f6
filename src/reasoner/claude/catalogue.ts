/**
 * Everything that a model may refer to. The model is given the whole catalogue, and its responses are validated against
 * it.
 */
export interface Catalogue {
  /**
   * The causes for which Medic has a built-in check that the service has recovered. A plan for any other cause must
   * include its own query to detect the fault.
   */
  readonly causes: readonly { readonly class: string; readonly title: string }[];
  /**
   * Cause classes whose symptoms resemble a resource shortage. They must be refuted before nodes are scaled, moved or
   * restarted.
   */
  readonly upstream: readonly string[];
  /** Actions within the agent's scope. */
  readonly actions: readonly {
    readonly name: string;
    readonly cures: readonly string[];
    /** True if the action scales the service, moves replicas or leaders, or restarts a node. */
    readonly capacity: boolean;
  }[];
  /** Admin operations, such as `purge-memory`, that an `admin-call` repair step may run. Defaults to none. */
  readonly adminCalls?: readonly { readonly name: string; readonly description: string }[];
  /** Names of the hosts and APIs to which the model can send commands and requests. */
  readonly hosts: readonly string[];
  readonly apis: readonly string[];
  /** Example command lines that show the model which queries it can run. */
  readonly programs: readonly string[];
  /** Background knowledge about this type of system. */
  readonly context: string;
}
