import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { describeRunner } from '../../shared/processes/describe-runner.js';
import type { ServiceState } from '../state.js';
import { describeOutage } from './nodes.js';
import { UNKNOWN_ROLE } from './roles.js';

/** Describes the nodes on accessible hosts. */
export const describeServiceNodes = ({ nodes }: ServiceState): readonly NodeDescription[] =>
  nodes
    .filter(({ hasHostAccess }) => hasHostAccess)
    .map((node) => {
      const { name, role, host, service, address, dataDirs, configFiles, logFiles } = node;
      return {
        name,
        ...(node.label && { label: node.label }),
        role: role === UNKNOWN_ROLE ? null : role,
        ...(service ? describeRunner(service) : { host, sudo: false, runner: { kind: 'unknown' } }),
        isUp: (node.process.known || node.connection.known) && describeOutage(node) === null,
        runId: getValueOrNull(node.process)?.pid?.toString(),
        addresses: address ? [address] : [],
        dataDirs,
        ...(node.hasNoData && { hasNoData: true }),
        configFiles,
        logFiles,
      };
    });
