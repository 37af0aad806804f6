/**
 * Maximum number of services for which the worker gets tuned V8 and malloc settings. With more services, the worker is
 * busy enough to benefit from the defaults.
 */
export const MAX_TUNED_SUBJECTS = 10;

/**
 * A worker with few services runs a lot of different code in one short burst per health check. V8's optimising compiler
 * and parallel garbage collection then use more CPU than they save, so these flags make V8 optimise later and more
 * cheaply. `--liftoff-only` leaves WebAssembly unoptimised, such as the HTTP parser in `fetch`.
 */
const COMMON_FLAGS = ['--no-turbo-inlining', '--no-parallel-scavenge', '--heap-growing-percent=100', '--liftoff-only'];

/**
 * V8 flags by Node major version. An unlisted version gets no flags, because Node refuses to start with a flag that it
 * does not know.
 */
const FLAGS_BY_NODE_MAJOR: Readonly<Record<number, readonly string[]>> = {
  20: [...COMMON_FLAGS, '--interrupt-budget=135000', '--memory-reducer-single-gc'],
  22: [...COMMON_FLAGS, '--invocation-count-for-turbofan=6000', '--memory-reducer-gc-count=1'],
  24: [...COMMON_FLAGS, '--invocation-count-for-turbofan=6000', '--memory-reducer-gc-count=1'],
};

/** Returns the V8 flags for a worker that monitors this many services. */
export const getWorkerV8Flags = (subjects: number, nodeVersion = process.versions.node): readonly string[] =>
  subjects > MAX_TUNED_SUBJECTS ? [] : (FLAGS_BY_NODE_MAJOR[Number.parseInt(nodeVersion, 10)] ?? []);
