import type { Contribution } from './contribution.js';
import { extendService } from './definition.js';
import type { SubjectObserver } from './observer.js';
import type { OpenSubject } from './type.js';

/** A contribution, with the I/O that it needs. Its `hosts` are added to the service's, and its other members win. */
export interface Attachment<P> extends Partial<Omit<OpenSubject, 'subject' | 'observer'>> {
  readonly contribution: Contribution<P>;
  /** Reads the cluster state through the service's observer, and adds the contribution's own keys to it. */
  readonly observe?: SubjectObserver<unknown>['observe'];
  /** Answers the HTTP calls that the contribution owns. */
  readonly answer?: SubjectObserver<unknown>['http'];
  close?(): Promise<unknown>;
}

export function attach<P>(open: OpenSubject, attachment: Attachment<P>): OpenSubject {
  const { contribution, observe, answer, close, hosts = [], ...members } = attachment;
  const { observer } = open;
  return {
    ...open,
    ...members,
    subject: extendService(open.subject, contribution),
    hosts: new Map([...open.hosts, ...hosts]),
    observer: {
      observe: observe ?? ((...args) => observer.observe(...args)),
      http: (call, ...rest) =>
        answer && contribution.ownsCall?.(call) ? answer(call, ...rest) : observer.http(call, ...rest),
      close: async () => void (await Promise.all([close?.(), observer.close()])),
    },
  };
}

/** For checking a plan that has not begun. The investigation has just made the comparisons that the check needs. */
export function reuseRecentResponses<T extends Pick<OpenSubject, 'observer' | 'recallResponse'>>(open: T): T {
  const { observer, recallResponse } = open;
  const reusing: SubjectObserver<unknown> = {
    observe: (...args) => observer.observe(...args),
    http: async (call, ...rest) => recallResponse?.(call) ?? observer.http(call, ...rest),
    close: () => observer.close(),
  };
  return { ...open, observer: reusing };
}
