import { describe, expect, it } from '@jest/globals';
import { notAvailable, type QueryFailure } from '../../../../src/domain/diagnosis/evidence.js';
import { evidenceId } from '../../../../src/domain/ids.js';
import { getStatusPortReport, type TikvFacts } from '../../../../subjects/tikv/diagnosis/facts.js';
import { evidence } from '../../../workflows/ticket-double.js';

function report(failure: QueryFailure) {
  const getResponse: TikvFacts['getResponse'] = () => ({
    evidence: evidence(evidenceId(4), { exit: null, ...failure }),
    body: '',
  });
  return getStatusPortReport({ getResponse } as TikvFacts, 'tikv-0');
}

describe("the report on a store's status port", () => {
  it('is unknown, not broken, if the query could not be made', () => {
    expect(report({ failure: 'no way in', connection: { kind: 'refused' } })).toMatchObject({
      id: 'e4',
      value: { kind: 'refused' },
    });
    expect(report(notAvailable('this query was not recorded'))).toMatchObject({ id: null, value: null });
  });
});
