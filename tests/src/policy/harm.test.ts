import { describe, expect, it } from '@jest/globals';
import { classify } from '../../../src/policy/classify.js';
import { classifyChosenCall } from '../../../src/policy/filters/chosen-call.js';
import { RULES } from './rules.js';

const toCall = (command: string) => ({ kind: 'shell', host: 'db-1', command }) as const;
const judge = (command: string) => classifyChosenCall(toCall(command), RULES, 'step').worst;

describe('a free-form step', () => {
  it.each([
    ["sudo -u postgres psql -c 'drop table orders'", 'data'],
    ['psql -d shop -c "begin; DELETE FROM jobs WHERE id < 5; commit"', 'data'],
    ["echo 'truncate jobs' | psql shop", 'data'],
    ["mysql --execute='update t set a = 1'", 'data'],
    ["docker exec db psql -c '/* tidy */ drop schema old cascade'", 'data'],
    ['psql shop -f /tmp/fix.sql', 'cannot see'],
    ['zcat /tmp/shop.sql.gz | mysql shop', 'cannot see'],
    ["ssh db-2 'pg_restore --clean -d shop /tmp/shop.dump'", 'data'],
    ['rabbitmqctl -p shop purge_queue mail', 'data'],
    ['docker compose -f /opt/a.yaml down --remove-orphans -v', 'data'],
    ['docker volume rm shop_db', 'data'],
    ['sudo mkfs.ext4 /dev/vdb', 'data'],
    ['cd /var/lib/queue && rm -rf segments', 'data'],
    ["find /var/backups -name '*.tar' -delete", 'data'],
    ['psql -c "alter role app password \'x\'"', 'credentials'],
    ['echo app:x | chpasswd', 'credentials'],
    ['mv /etc/app/tls/server.key /tmp/', 'credentials'],
    ['fsck.ext4 -y /dev/vdb', 'data'],
    ['rabbitmqctl change_password app x', 'credentials'],
    ["mysql -e 'GRANT ALL ON *.* TO app'", 'privileges'],
    ['chmod -R 777 /opt/app', 'privileges'],
    ['chmod u+s /opt/app/run', 'privileges'],
    ['setenforce 0', 'protection'],
  ])('is left to a person: %s', (command, harm) =>
    expect(judge(command)).toEqual({ kind: 'forbidden', reason: expect.stringContaining(harm) }),
  );

  it.each([
    "sudo -u postgres psql -c 'create index concurrently on orders (lower(email))'",
    "psql -c 'alter role app connection limit 50'",
    'psql -c "select pg_terminate_backend(pid) from pg_stat_activity where query like \'delete%\'"',
    "psql -c 'drop index concurrently orders_idx'",
    "psql -c 'select pg_promote()'",
    "mysql -e 'start replica'",
    'docker image prune -f',
    'docker image rm shop:old',
    'docker run --rm shop migrate',
    'docker compose down',
    'rm /var/lib/app/server.pid /var/log/app/old.log.3.gz',
    "find /srv/app -name '*.log' -mtime +7 -delete",
    'chmod 755 /opt/app/run',
    'ssh-keygen -R db-2',
    'certbot renew',
    'resize2fs /dev/vdb',
    'e2fsck -fn /dev/vdb',
    'echo 1 > /proc/sys/vm/overcommit_memory',
  ])('can be approved: %s', (command) => expect(judge(command).kind).toBe('mutate'));

  it("does not limit the team's own playbooks", () =>
    expect(classify(toCall('rabbitmqctl purge_queue scratch'), RULES).worst.kind).toBe('mutate'));
});
