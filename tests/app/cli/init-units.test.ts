import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { parseSurvey } from '../../../app/cli/init-host/survey.js';
import { classifyUnit, type ProbedUnit } from '../../../app/cli/init-host/units.js';
import { draftValidator } from '../../../app/cli/init-host/validators.js';

it('drafts servers on UDP ports and Unix sockets, but neither jobs nor the plumbing of the host', () => {
  const { units } = parseSurvey(`unit tftp.service 10 0 tftpd
unit filter.service 20 0 filter
unit chrony.service 30 0 chronyd
unit early.service 40 0 early
ties early.service DefaultDependencies=no;
unit backup.service 50 0 tar
file backup.service FragmentPath=/etc/systemd/system/backup.service
ties backup.service TriggeredBy=backup.timer;
socket spool.socket Accept=no Listen=/run/spool.sock (Stream) Triggers=spool.service DefaultDependencies=yes
socket lvm.socket Accept=no Listen=/run/lvm.sock (Stream) Triggers=lvm.service DefaultDependencies=no
udp UNCONN 0 0 *:69 *:* cgroup:/system.slice/tftp.service
udp UNCONN 0 0 *:323 *:* cgroup:/system.slice/chrony.service
udp UNCONN 0 0 *:68 *:* cgroup:/system.slice/early.service
u_str LISTEN 0 5 /run/filter.sock 1 * 0 users:(("filter",pid=20,fd=3))
process 20 0::/system.slice/filter.service`);
  expect(units.filter((one) => classifyUnit(one) === 'service').map(({ unit }) => unit)).toEqual([
    'tftp',
    'filter',
    'spool',
  ]);
});

describe('a drafted `validate`', () => {
  async function draft(unit: string, access: string, outcome: string, isCustom = false) {
    const host = { isRoot: false, entry: { name: 'h', access }, read: async () => `${outcome}\n` };
    const drafted = await draftValidator([{ unit, isCustom, host } as unknown as ProbedUnit]);
    return drafted && (parse(drafted.lines.join('\n'))?.operations.validate.run ?? 'commented out');
  }

  it.each([
    ['php8.2-fpm', 'repair', 'passed', 'sudo -n /usr/sbin/php-fpm8.2 -t'],
    ['php-fpm', 'repair', 'untried', 'sudo -n /usr/sbin/php-fpm -t'],
    ['php-fpm', 'repair', 'failed', 'commented out'],
    ['php-fpm', 'restart', 'untried', 'commented out'],
    ['smbd', 'read', 'passed', '/usr/bin/testparm -s > /dev/null'],
    ['smbd', 'repair', 'missing', null],
    ['squid-deb-proxy', 'repair', 'passed', null],
  ])('for %s at the level %s, if it is %s: %s', async (unit, access, outcome, expected) => {
    expect(await draft(unit, access, outcome)).toBe(expected);
  });

  it("is left out for an administrator's own unit", async () => {
    expect(await draft('squid', 'repair', 'passed', true)).toBeNull();
  });
});
