import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { readPlay } from '../../../src/playbooks/ansible/play.js';
import { readProject } from '../../../src/playbooks/ansible/project.js';
import { withFiles } from './folder.js';

const read = (files: Readonly<Record<string, string>>) =>
  withFiles(files, async (folder) => readPlay(join(folder, 'site.yml'), await readProject(folder)));

const buildPlay = (tasks: string): string => `- hosts: all\n  tasks:\n${tasks.replace(/^/gm, '    ')}\n`;

describe('the tasks of a play', () => {
  it('are found in roles, role dependencies, included files and blocks, in any syntax', async () => {
    const tasks = await read({
      'site.yml': `- hosts: kv
  roles: [network, {role: users}]
  tasks:
    - block:
        - name: inside
          ansible.builtin.copy: {src: a.conf, dest: /etc/a.conf}
      rescue:
        - {name: rescued, action: debug msg=sorry}
    - include_tasks: more.yml
    - ansible.builtin.import_role: {name: last}
  handlers:
    - {name: reload, ansible.builtin.systemd: {name: x, state: reloaded}}
`,
      'more.yml': '- {name: included, command: uptime}',
      'roles/network/tasks/main.yml': '- {name: link, template: {src: link.j2, dest: /etc/link}}',
      'roles/network/meta/main.yml': 'dependencies: [base]',
      'roles/base/tasks/main.yaml': '- {name: base, file: {path: /srv, state: directory}}',
      'roles/users/tasks/main.yml': '- import_tasks: people.yml',
      'roles/users/tasks/people.yml': '- {name: people, user: {name: ana}}',
      'roles/last/handlers/main.yml': '- {name: last, debug: {}}',
    });
    expect(tasks.map(({ name, module }) => `${name} ${module}`)).toEqual([
      ...['base file', 'link template', 'people user'],
      ...['inside copy', 'rescued debug', 'included command', 'last debug', 'reload systemd'],
    ]);
  });

  it.each([
    [
      'is delegated to another host',
      '- {name: n, command: id, delegate_to: localhost}',
      'is not allowed, because it could run outside its target host',
    ],
    [
      'runs as a local action',
      '- {name: n, local_action: command id}',
      'is not allowed, because it could run outside its target host',
    ],
    [
      'is delegated by a merge key',
      '- {name: n, command: id, <<: {delegate_to: localhost}}',
      'is not allowed, because it could run outside its target host',
    ],
    ['disables check mode', '- {name: n, command: id, check_mode: false}', 'so a dry run could make changes'],
    [
      'disables check mode with `no`, which Ansible reads as false',
      '- {name: n, command: id, check_mode: no}',
      'a dry run could make changes',
    ],
    [
      'runs asynchronously',
      '- {name: n, command: id, async: 60}',
      'is not allowed, because it could keep running after the play ends',
    ],
    ['is only resolved at run time', '- include_tasks: "{{ which }}.yml"', 'is only resolved at run time'],
    ['copies a file from outside the playbook', '- {name: n, copy: {src: /etc/hosts, dest: /x}}', 'which is outside'],
    [
      'runs a lookup on the control node',
      "- {name: n, debug: {msg: \"{{ lookup('pipe', 'id') }}\"}}",
      'runs a lookup on the machine',
    ],
    [
      'runs a lookup on the control node in a loop',
      '- {name: n, debug: {}, with_lines: id}',
      'runs a lookup on the machine',
    ],
    ['reboots the host', '- {name: n, reboot: {}}', 'takes the whole host down'],
    ['reboots the host with a shell command', '- {name: n, shell: "sync; reboot"}', 'takes the whole host down'],
    ['is in a missing role', '- include_role: {name: geerlingguy.ntp}', 'is not in'],
  ])('are rejected when one %s', async (_, task, expectedText) => {
    await expect(read({ 'site.yml': buildPlay(task) })).rejects.toThrow(expectedText);
  });

  it.each([
    ['a task in a block', '- block:\n    - debug: {}\n    - {command: id, async: 5}', 'site.yml:5:11  '],
    ['a task in an included file', '- include_tasks: more.yml', 'more.yml:2:3  '],
    ['a lookup', "- debug: {}\n- debug: {msg: \"{{ lookup('env', 'HOME') }}\"}", 'site.yml:4  '],
  ])('are rejected with the line of %s', async (_, tasks, place) => {
    const files = { 'site.yml': buildPlay(tasks), 'more.yml': '- debug: {}\n- reboot: {}\n' };
    await expect(read(files)).rejects.toThrow(place);
  });

  it('may copy a file that is already on the host', async () => {
    const task = '- {name: n, copy: {src: /etc/a, dest: /etc/b, remote_src: true}}';
    expect(await read({ 'site.yml': buildPlay(task) })).toEqual([{ name: 'n', module: 'copy' }]);
  });
});

describe('lookups in the directory of a play', () => {
  const debug = (expression: string) => `- debug:\n    msg: >-\n      {{ ${expression} }}\n`;
  const PIPE = "{{ lookup('pipe', 'id') }}";
  const REFUSED = { code: 'MEDIC_CONFIG_INVALID' };

  it.each([
    "lookup('pipe', 'id')",
    'query("pipe", "id")',
    "q ( 'lines', 'id')",
    "lookup('ansible.builtin.pipe', 'id')",
    "lookup('ansible.legacy.env', 'HOME')",
    "lookup('community.general.dig', 'kv-1')",
    "lookup('vars', lookup('pipe', 'id'))",
    "lookup(plugin, 'id')",
    "lookup('file' if safe else 'pipe', 'id')",
    "lookup('template', '/srv/other.j2')",
  ])('are rejected even after an allowed lookup: %s', async (expression) => {
    const tasks = debug("lookup('vars', 'a')") + debug(expression);
    await expect(read({ 'site.yml': buildPlay(tasks) })).rejects.toMatchObject(REFUSED);
  });

  it.each([
    ['a condition', '- {debug: {}, when: "lookup(plugin, 1)"}'],
    ['escaped quotes', '- debug: {msg: "{{ lookup(\\"pipe\\", \\"id\\") }}"}'],
    ['doubled quotes', "- debug: {msg: '{{ lookup(''pipe'', ''id'') }}'}"],
    ['a fully qualified loop', '- {debug: {}, with_ansible.builtin.lines: id}'],
  ])('are rejected in %s', async (_, task) => {
    await expect(read({ 'site.yml': buildPlay(task) })).rejects.toMatchObject(REFUSED);
  });

  it.each([
    ['vars/main.yml', `a: "${PIPE}"`],
    ['group_vars/all', `a: "${PIPE}"`],
    ['host_vars/kv-1.json', JSON.stringify({ a: '{{ lookup("pipe", "id") }}' })],
    ['roles/r/defaults/main.yml', `a: "${PIPE}"`],
    ['templates/a.conf.j2', "{% for line in q('lines', 'id') %}{{ line }}{% endfor %}"],
    ['templates/a.yml', `# ${PIPE}\na: 1`],
    ['templates/b.yml.j2', 'a: {{ lookup(plugin) }}'],
    ['inventory', `kv-1 a="${PIPE}"`],
  ])('are rejected in %s', async (file, text) => {
    await expect(read({ 'site.yml': buildPlay('- debug: {}'), [file]: text })).rejects.toMatchObject({
      ...REFUSED,
      message: expect.stringContaining(file),
    });
  });

  it('are rejected in tasks loaded through `tasks_from`', async () => {
    const files = {
      'site.yml': buildPlay('- include_role: {name: r, tasks_from: other}'),
      'roles/r/tasks/main.yml': '- debug: {}',
      'roles/r/tasks/other.yml': '- {debug: {}, with_lines: id}',
    };
    await expect(read(files)).rejects.toMatchObject(REFUSED);
  });

  it('are accepted when they only read variables and files in that directory', async () => {
    const tasks = [
      debug("lookup('ansible.builtin.file', 'a.txt') ~ q('vars', 'a') ~ a | json_query('b')"),
      '- debug: {msg: "{{ lookup(\\"vars\\", \\"a\\") }}"}\n',
      '- {name: run a query (slow), debug: {}, with_nested: [[1], [2]]}\n',
      '- {debug: {}, with_ansible.builtin.items: [1]}',
    ];
    const script = "rows = query(sql)\nlookup('name')\n";
    expect(await read({ 'site.yml': buildPlay(tasks.join('')), 'files/report.py': script })).toHaveLength(4);
  });
});
