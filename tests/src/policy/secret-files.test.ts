import { describe, expect, it } from '@jest/globals';
import type { Audience } from '../../../src/domain/text/file-shapes.js';
import { redact } from '../../../src/domain/text/redact.js';
import { listSecretLines, redactFile } from '../../../src/policy/secret-files.js';

const PASSWORD = 'kT9xQm2Lw7RvB4nz';
const HEX = '9f3c1e7a5b2d48c6a0e4f7b19d35c8e2';
const BASE64 = 'q8Zr+1LkP0vXc7Tn/Yw3HbJ5mUe9Ad2GfS6iKo4RtWE=';
const UUID = '9f3c1e7a-5b2d-48c6-a0e4-f7b19d35c8e2';
const WORD = 'marmalade';
const SECRET = /kT9xQm2|9f3c1e7a|q8Zr|Yw3HbJ5|marmalade/;
const AUDIENCES = ['everyone', 'restricted', 'unknown'] as const;

const show = (path: string, text: string, audience: Audience) =>
  redactFile({ path, text: `${text}\n`, audience }, (one) => redact(one, { known: [] }).text);

describe('the rule for secret files', () => {
  it.each([
    ['/etc/backup/.repo-passphrase', `${WORD} on toast`],
    ['/etc/exim4/passwd.client', `mail.example.test:relay:${WORD}`],
    ['/var/lib/mysql/master.info', `33\nrepl\n${WORD}\n3306`],
    ['/etc/mongo/cluster', `${BASE64}\n`.repeat(12)],
    ['/etc/agent/tls', HEX],
    ['/etc/agent/join', `# Rotated in May\r\n${BASE64}\r`],
    ['files/vpn/login.txt', `office\n${PASSWORD}`],
    ['/srv/old/shop.txt', `-- MySQL dump 10.13\nINSERT INTO \`users\` VALUES (1,'${WORD}');`],
    ['/var/backups/shop.sql', `INSERT INTO users VALUES (1,'${WORD}');`],
    ['/var/lib/redis/dump.rdb', WORD],
    ['/etc/activemq/users.properties', `admin=${WORD}`],
    ['/etc/rundeck/realm.properties', `admin:${WORD},user,admin`],
    ['/etc/pam_radius_auth.conf', `10.0.0.5:1812 ${WORD} 3`],
    ['/etc/mail/authinfo', `AuthInfo:mail.example.test "U:ana" "P:${WORD}"`],
    ['/etc/ha.d/authkeys', `auth 1\n1 sha1 ${WORD}`],
    ['deploy/secrets.env', `MAIL=${WORD}`],
  ])('withholds %s, whoever can read it', (path, text) => {
    expect(AUDIENCES.map((audience) => show(path, text, audience))).toEqual([null, null, null]);
  });

  it.each([WORD, `office\n${WORD}`, 'Tr0ub4dor&3', 'ana\nk9Qm2Lw7\nbo\nR4vBn8zT', '\u0001\uFFFDa\u0007\uFFFD '])(
    'withholds the bare value %j if its file is restricted',
    (text) => expect(show('/etc/app/login', text, 'restricted')).toBeNull(),
  );

  it.each([
    `rocommunity ${WORD} 10.0.0.0/8`,
    `com2sec local default ${WORD}`,
    `trap2sink nms.example.test ${WORD}`,
    `createUser monitor SHA-256 "${WORD}" AES ${WORD}`,
    `auths:\n  edge:\n    community: ${WORD}`,
    `<tls-auth>\n-----BEGIN OpenVPN Static key V1-----\n${HEX}\n${HEX}\n-----END OpenVPN Static key V1-----\n</tls-auth>`,
    `<auth-user-pass>\noffice\n${WORD}\n</auth-user-pass>`,
    `Private-Lines: 1\n${BASE64}`,
    `PrivateExponent: ${BASE64}\nPrime1: ${BASE64}`,
    `{"kty": "RSA", "d": "${PASSWORD}${PASSWORD}"}`,
    ` ip ospf message-digest-key 1 md5 ${WORD}`,
    `192.0.2.1 192.0.2.2 : PSK "${WORD}"`,
    `user=phone:${PASSWORD}`,
    `1 SHA1 HEX:${HEX}`,
    `register => office:${WORD}@sip.example.test/100`,
    `MONITOR ups@localhost 1 watcher ${WORD} primary`,
    `  incominguser ana ${WORD}`,
    `$config['des_key'] = '${WORD}';`,
    `BasicAuth ana ${WORD}`,
    `$USER3$=${WORD}`,
    `  login = cleartext "${WORD}"`,
    `smbclient //nas/backups -U backup%${WORD} -c ls`,
    `lftp -u ana,${WORD} ftp.example.test`,
    `Authorization: Splunk ${UUID}`,
    `set httpd port 2812\n  allow admin:${WORD}`,
    `cache_peer proxy parent 3128 0 login=office:${WORD}`,
    `COPY public.users (id, note, api_token) FROM stdin;\n1\t\t${HEX}\n2\tb\t${WORD}\n\\.`,
    `INSERT INTO users (id, at, name, password) VALUES (1, now(), 'O''Hara, (A)', '${WORD}'),\n(2, NULL, '', '${WORD}');`,
    `admin $P$${HEX.slice(0, 31)}`,
    `admin pbkdf2_sha256$600000$${PASSWORD}$${BASE64}`,
    `sensor:$7$101$${PASSWORD}$${BASE64}`,
  ])('masks %j by its format, and keeps the other lines', (secret) => {
    const text = `port 1194\n${secret}\nverb 3`;
    const shown = show('/etc/app/app.conf', text, 'everyone');
    expect(shown).toMatch(/^port 1194\n.*\nverb 3\n$/s);
    expect(shown).not.toMatch(SECRET);
    expect(shown?.trim().split('\n')).toHaveLength(text.split('\n').length);
  });

  it.each([
    `workers = 4\nsigner = ${PASSWORD}`,
    `workers: 4\npepper: "${HEX}"`,
    `workers 4\nkey ${BASE64};`,
    `workers 4\n1 SHA1 ${HEX}12345678`,
    `workers 4\nping https://beat.example.test/p/${HEX}`,
    `workers 4\nping https://beat.example.test/${PASSWORD}`,
    `workers 4\n<node cookie-jar="a">${PASSWORD}</node>`,
    `workers 4\nMONITOR ups@localhost 1 watcher ${PASSWORD} primary`,
    `workers 4\npeer 10.0.0.5 ${PASSWORD.slice(0, 8)} 3`,
    `workers 4\ntokens {\n  agent = "${UUID}"\n}`,
    `workers 4\nping https://beat.example.test/${UUID}`,
  ])('masks the generated value in %j unless everyone can read it', (text) => {
    for (const audience of ['restricted', 'unknown'] as const) {
      expect(show('/etc/app/app.conf', text, audience)).toMatch(/^workers\W+4\n/);
      expect(show('/etc/app/app.conf', text, audience)).not.toMatch(SECRET);
    }
  });

  it('masks the passwords in a restricted list of logins', () => {
    expect(show('/etc/postfix/relays', `# Relays\n[mail.example.test]:587 relay:${WORD}`, 'restricted')).toBe(
      '# [redacted]\n[mail.example.test]:587 relay:[redacted]\n',
    );
  });

  it("keeps the plain settings of a unit's env file", () => {
    expect(show('/etc/shop.env', `OPTS="-Xmx512m"\nSIGNER=${HEX}\nCARD_PIN=${WORD}`, 'everyone')).toBe(
      'OPTS="-Xmx512m"\nSIGNER=[redacted]\nCARD_PIN=[redacted]\n',
    );
  });

  it.each([
    ['/etc/search/jvm.options', '-Xms4096m\n-Xmx4096m\n-XX:+UseG1GC\n-XX:G1HeapRegionSize=16m'],
    ['/etc/search/heap.options', '-Xmx512m'],
    ['/etc/default/app', 'WORKERS=4'],
    ['/etc/app/app.ini', '[main]\nworkers=4'],
    ['/etc/mysql/conf.d/dns.cnf', '[mysqld]\nskip-name-resolve'],
    ['/etc/app/app.json', '{"workers":4}'],
    ['/etc/app/peers', '10.0.0.1:2380\ndb-2.example.test\ndb-3:5432'],
    ['/etc/app/backends', 'db1:5432\nfd00::12'],
    ['/etc/machine-id', HEX],
    ['/etc/hostname', 'web01prod'],
    ['/etc/cron.allow', 'deploy'],
    ['/etc/passwd', ['root', 'daemon', 'bin', 'app'].map((user, id) => `${user}:x:${id}:${id}::/:/bin/sh`).join('\n')],
    ['/etc/pam.d/common-password', 'password requisite pam_deny.so'],
    ['/data/PG_VERSION', '16'],
    ['/data/CURRENT', 'MANIFEST-000012'],
    ['/data/MAINTENANCE', 'do not restart this node'],
    ['/data/meta.properties', 'node.id=1\ncluster.id=MkU3OEVBNTcwNTJENDM2Qk'],
    ['/data/grastate.dat', 'uuid:    6b1f0c52-8d3e-11ee-b9d1-0242ac120002\nseqno:   -1'],
    ['/data/nodes.conf', `${HEX}12345678 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-5460`],
    ['/data/backup_label', 'START WAL LOCATION: 0/2000028 (file 0000000100000A1B000000C2)'],
    ['/srv/app/REVISION', `${HEX}12345678`],
    ['/var/log/app/requests', `GET /orders trace ${HEX} by ${PASSWORD}`],
    ['/etc/ssh/sshd_config', 'Ciphers chacha20-poly1305@openssh.com\nKexAlgorithms sntrup761x25519-sha512'],
    ['/etc/nginx/tls.conf', 'ssl_ciphers ECDHE-RSA-AES256-GCM-SHA384:TLS_CHACHA20_POLY1305_SHA256;\nallow fd00::/8;'],
    [
      '/etc/tomcat/server.xml',
      '<Connector protocol="org.apache.coyote.http11.Http11Nio2Protocol" a="PBKDF2WithHmacSHA256"/>',
    ],
    ['/etc/frr/frr.conf', 'route-map out permit 10\n set community 65001:100 additive'],
    ['/etc/systemd/network/wg0.netdev', `[WireGuardPeer]\nPublicKey=${BASE64}\nIPv6AcceptRA=no`],
    ['/etc/app/ca.crt', `-----BEGIN CERTIFICATE-----\n${BASE64}\n-----END CERTIFICATE-----`],
    ['dev/shop.yaml', `image: shop@sha256:${HEX}${HEX}\npod: shop-7f9c8d5b6d-x2k4q\ntype: m6i.2xlarge`],
    ['dev/web.yaml', `image: registry.example.test/web:${HEX}\nargs: [-Djava.net.preferIPv4Stack]`],
    ['dev/claim.yaml', `uid: ${UUID}\nvolumeName: pvc-${UUID}\ncheck: isUpToDate\nfamily: IPv6Only\nos: Win2012R2`],
    ['/etc/fstab', `UUID=${UUID} / ext4 defaults 0 1\n/dev/disk/by-uuid/${UUID} /data xfs defaults 0 2`],
    ['/etc/nagios/resource.cfg', '$USER1$=/usr/lib/nagios/plugins\ncommand_line $USER1$/check_ping -w 1'],
    ['db/migrations/7.sql', "INSERT INTO plans (id, name) VALUES (1, 'basic');"],
    ['app/users.py', 'run("INSERT INTO users (name, password) VALUES ($1, $2)")'],
  ])('shows all of %s unless it is restricted, and never withholds it', (path, text) => {
    expect([show(path, text, 'everyone'), show(path, text, 'unknown')]).toEqual([`${text}\n`, `${text}\n`]);
    expect(show(path, text, 'restricted')?.split('\n')).toHaveLength(text.split('\n').length + 1);
  });

  it('hides a chosen password without a telling name only if the mode keeps others out', () => {
    const text = `port = 389\nbind_with = ${WORD}`;
    expect(AUDIENCES.map((audience) => show('/etc/app/ldap.conf', text, audience))).toEqual([
      `${text}\n`,
      'port = 389\nbind_with = [redacted]\n',
      `${text}\n`,
    ]);
  });

  it.each(['/var/log/app/app.log', 'syslog.1', '/proc/1/status', '/run/app.pid'])(
    'shows the restricted %s as it is',
    (path) => {
      expect(show(path, 'worker 48213 lost its lease', 'restricted')).toBe('worker 48213 lost its lease\n');
    },
  );

  it.each(['#OPTIONS=""', '# Core dumps\n#ALLOW_COREDUMPS=1', ';daemon=yes', '##START=no\n#DAEMON_CONF=""'])(
    'does not take the commented-out setting %j for a bare password',
    (text) => {
      const file = { path: '/etc/default/app', text, audience: 'everyone', isUnasked: true } as const;
      expect(redactFile(file, String)).toBe(text);
      expect(redactFile({ ...file, text: `#${WORD}` }, String)).toBeNull();
    },
  );

  it('lists the lines that a patch must not show', () => {
    const text = `db:5432:*:app:${WORD}\n\nport = 1\n`;
    expect(listSecretLines({ path: 'app.conf', text }, [])).toEqual([`db:5432:*:app:${WORD}`]);
    expect(listSecretLines({ path: 'files/.pgpass', text }, [])).toHaveLength(2);
  });
});
