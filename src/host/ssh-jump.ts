import { quote } from '../util/quote.js';
import type { SshSettings } from './settings.js';

const HOP = /^(?:(\w[\w.@-]*)@)?(?:(\w[\w.-]*)|\[([\da-f:.]+)\])(?::(\d{1,5}))?$/i;

/** Whether the text is a list of `[user@]host[:port]`, as `ssh -J` takes it. */
export const isJumpList = (text: string): boolean => text.split(',').every((hop) => HOP.test(hop));

/**
 * Builds the `ssh` option that connects through the jump hosts, or an empty string if there are none. With `-J`, neither
 * a key nor `options` would apply to the jump hosts, so one that is down or unknown would block instead of failing.
 */
export function formatJumpOption({ jump, jumpIdentity, config }: SshSettings, options = ''): string {
  const files = `${config ? ` -F ${quote(config)}` : ''}${jumpIdentity ? ` -i ${quote(jumpIdentity)}` : ''}`;
  return (jump?.split(',') ?? []).reduce((earlier, hop) => {
    const [, user, name, ip, port] = HOP.exec(hop) ?? [];
    const login = `ssh ${options}${files}${earlier}${user ? ` -l ${user}` : ''}${port ? ` -p ${port}` : ''}`;
    return ` -o ${quote(`ProxyCommand=${login.replaceAll('%', '%%')} -W "[%h]:%p" -- ${name ?? ip ?? ''}`)}`;
  }, '');
}
