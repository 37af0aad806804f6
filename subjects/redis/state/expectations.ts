import type { Expectation } from '../../../src/domain/diagnosis/expectation.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import type { RedisState } from '../state.js';

/** Lists planned stops, which are processes that their host reports as stopped by request. */
export const listExpectations = ({ servers, sentinels }: RedisState): readonly Expectation[] =>
  [...servers, ...sentinels].flatMap(({ name, witness }) =>
    witness.known && witness.value.state === 'exited' && witness.value.stoppedByRequest
      ? [{ kind: 'planned-stop', target: name, reason: `${name} ${describeProcessStatus(witness.value)}` }]
      : [],
  );
