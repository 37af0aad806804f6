import pTimeout from 'p-timeout';
import type { OpenTicket } from '../../src/domain/dispatch/correlation.js';
import { isAlert } from '../../src/domain/monitor/violation.js';
import type { ReportedNode } from '../../src/subject/type.js';
import { getSubjectType } from '../../subjects/registry.js';
import type { FleetSubject } from '../config/subject.js';

const TIMEOUT_MS = 2_000;

/**
 * Lists the nodes of plain services at a host's address that have a ticket for a high or critical check. Tickets that
 * cannot be read count as none, so that no failure is taken for reported.
 */
export async function listReportedNodes(
  services: readonly FleetSubject[],
  hostname: string,
  listTickets: (service: string) => Promise<readonly OpenTicket[]>,
): Promise<ReportedNode[]> {
  const found = services.map(async (service) => {
    const hosts = service.hosts.filter(({ address }) => address.toLowerCase() === hostname).map(({ name }) => name);
    const nodes = (getSubjectType(service.type).listDeclaredNodes?.(service) ?? []).filter(({ host }) =>
      hosts.includes(host),
    );
    if (nodes.length === 0) return [];
    const tickets = await pTimeout(listTickets(service.name), { milliseconds: TIMEOUT_MS }).catch(() => []);
    const failing = tickets
      .flatMap(({ active }) => active)
      .filter((one) => !isAlert(one) && (one.severity === 'high' || one.severity === 'critical'));
    return nodes
      .filter(({ name }) => failing.some(({ target }) => target === name))
      .map(({ unit, container, port }) => ({ service: service.name, runsIn: unit ?? container, port }));
  });
  return (await Promise.all(found)).flat();
}
