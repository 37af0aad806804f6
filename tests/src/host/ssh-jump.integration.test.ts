import { expect, it } from '@jest/globals';
import { execa } from 'execa';
import { formatJumpOption } from '../../../src/host/ssh-jump.js';

const split = async (text: string) => (await execa('sh', ['-c', `printf '%s\\n' ${text}`])).stdout.split('\n');

it('gives each jump host the options and the key, whatever the path contains', async () => {
  const jumpIdentity = "/keys/it's $HOME %h";
  let [, proxy = ''] = await split(formatJumpOption({ jump: 'ops@outer:23,[::1]', jumpIdentity }, '-T'));
  for (const login of [
    ['-W', '[%h]:%p', '--', '::1'],
    ['-l', 'ops', '-p', '23', '-W', '[%h]:%p', '--', 'outer'],
  ]) {
    const words = await split(proxy.replace('ProxyCommand=', '').replaceAll('%%', '%'));
    expect(words.slice(0, 4)).toEqual(['ssh', '-T', '-i', jumpIdentity]);
    expect(words.slice(-login.length)).toEqual(login);
    proxy = words[5] ?? '';
  }
});
