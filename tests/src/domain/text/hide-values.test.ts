import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { hideValues } from '../../../../src/domain/text/hide-values.js';

/** Each password, and the parts of it that must not show. */
const PASSWORDS = [
  ['marmalade', /marmalade/],
  ['Otter', /Otter/],
  ['otter-pond-17', /otter|pond|17/],
  ['otter.pond', /otter|pond/],
  ['Autumn2031!', /Autumn|2031/],
  ['4711', /4711/],
  ['90210447', /90210447/],
  ['0tt3r&P0nd#7', /0tt3r|P0nd|#7/],
  ['otter=pond', /otter|pond/],
  ['otter,17', /otter|17/],
  ['otter/pond', /otter|pond/],
  ['$otter', /otter/],
  ['grüße', /gr|ße/],
  ['admin123', /admin123/],
  ['postgres', /postgres/],
  ['otter off the pond 17', /otter|off|the|pond|17/],
] as const;

const PLACES = [
  'dnpass = PW',
  'signer: PW',
  'rcon PW',
  'signer = "PW"  # since May',
  ' neighbor 192.0.2.9 password PW',
  'ConnectInfo shop@db.example.org user PW',
  'BindAs "cn=reader,dc=example,dc=org" "PW"',
  'helper /usr/lib/ldap_auth -w PW -h ldap.example.org',
  'hide pgsql_servers = localhost/mail/mta/PW',
  'hide mysql_servers = localhost::(/run/db.sock)/mail/mta/PW',
  'servers = db.example.org/mail/mta/PW',
  'alice:PW:1001:/home/alice',
  '"alice" "PW"',
  '10.0.0.5 PW',
  '{"port":5432,"signer":"PW","tls":true}',
  '<login as="alice" with="PW"/>',
  '<signer>PW</signer>',
  "$settings['signer'] = 'PW';",
  '{signer, <<"PW">>},',
  'OPTIONS="--port 8080 --signer PW"',
  'connect = host=db.example.org signer=PW',
  'helper -w \\\n  PW -h ldap.example.org',
  'passwords:\n  db: PW',
  '[users]\nhost = PW',
  'signers:\n  - PW',
  '# the old one was PW',
  '#signer = PW',
  'port = 1 # or PW',
  '/* PW */',
  '; was PW',
  '17 3 * * * /usr/bin/dump -u alice -pPW',
  'host shop alice 10.0.0.0/8 ldap ldapbindpasswd=PW',
];

describe('hiding values', () => {
  it.each(PLACES)('hides every kind of password in %j', (place) => {
    const leaks = PASSWORDS.flatMap(([password, parts]) => {
      const shown = hideValues(place.replace('PW', () => password));
      return parts.test(shown.replace(/^17 3 /, '')) || !shown.includes('[redacted]') ? shown : [];
    });
    expect(leaks).toEqual([]);
  });

  it.each(['80', '8080', 'primary', '10k', 'example.com'])('hides %s under a name that says secret', (value) => {
    expect(hideValues(`dnpass = ${value}\nport = ${value}`)).toBe(`dnpass = [redacted]\nport = ${value}`);
  });

  it.each([
    'port = 15432',
    'Port 2222',
    'listen 10.0.0.5:8443 ssl;',
    'bind 127.0.0.1 -::1',
    'maxmemory 512mb',
    'maxmemory-policy allkeys-lru',
    'innodb_buffer_pool_size=134217728',
    'key_buffer_size = 16M',
    'save 900 1',
    'dir /var/lib/redis',
    'dbfilename dump.rdb',
    'PasswordAuthentication no',
    'password_file = /etc/app/login',
    'password_encryption = scram-sha-256',
    'uris = ldaps://ldap.example.org:636',
    'url = postgres://app:[redacted]@db:5432/shop',
    'proxy_pass http://127.0.0.1:9000;',
    'db_host = shop-db',
    'image: registry.example.org/shop/web:1.4',
    'hosts:\n  - alpha\n  - 10.0.0.2',
    'node.conn[0].timeo.login_timeout = 15',
    'sentinel failover-timeout mymaster 180000',
    'hostssl shop alice 10.0.0.0/8 scram-sha-256',
    '*/5 2 * * 1 root /usr/local/bin/backup --full > /dev/null 2>&1',
    'JAVA_OPTS="-Xmx512m -XX:+UseG1GC"',
    '{"port":5432,"tls":true}',
    '<Connector port="8080" secure="true"/>',
    '[mysqld]\r\nskip-name-resolve\r\n',
    '#Port 22\n# max_connections = 100\n####\n#!/bin/sh',
  ])('shows %j', (text) => expect(hideValues(text)).toBe(text));

  it.each([
    ['SQLConnectInfo shop@db.example.org alice otter', 'SQLConnectInfo shop@db.example.org [redacted]'],
    ['{"port": 1, "signer": "otter pond"}', '{"port": 1, "signer": "[redacted]"}'],
    ['workers = 4\t# one for each otter\r', 'workers = 4\t# [redacted]\r'],
    ['# Alice raised this, do not revert it', '# [redacted] do not revert'],
    ['otter pond at night', '[redacted]'],
  ])('turns %j into %j', (text, shown) => expect(hideValues(text)).toBe(shown));

  it('keeps the lines, and changes nothing the second time', () => {
    const words = [...PLACES, ...PASSWORDS.map(([password]) => password)].flatMap((one) => one.split(/( )/));
    const texts = fc.array(fc.constantFrom(...words, '\n', '\n  ', ' ', '[redacted]', 'on purpose'), { maxLength: 20 });
    fc.assert(
      fc.property(texts, (parts) => {
        const shown = hideValues(parts.join(''));
        expect(shown.split('\n')).toHaveLength(parts.join('').split('\n').length);
        expect(hideValues(shown)).toBe(shown);
      }),
      { seed: 7, numRuns: 1_000 },
    );
  });

  it.each([' ', 'a', '"', 'a=', '/a', '# ', '[', ':', 'a:\n ', '\\'])('gets through long lines of %j', (part) => {
    for (const length of [16_000, 100_000])
      expect(hideValues(`x ${part.repeat(length / part.length)} otter`)).not.toContain('otter');
  });
});
