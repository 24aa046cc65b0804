import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { redact } from '../../src/util/redact.ts';

describe('redact', () => {
  it('removes a private key, even a truncated one', () => {
    const dir = mkdtempSync(join(tmpdir(), 'halab-key-'));
    const file = join(dir, 'key');
    execFileSync('ssh-keygen', ['-q', '-t', 'ecdsa', '-m', 'PEM', '-N', '', '-f', file]);
    const key = execFileSync('cat', [file], { encoding: 'utf8' });
    rmSync(dir, { recursive: true });
    expect(redact(`before\n${key}after`)).toBe('before\n(removed)\nafter');
    expect(redact(`before\n${key.slice(0, 120)}`)).toBe('before\n(removed)');
  });

  it.each([
    [
      '<nvpair id="f-p" name="passwd" value="geheim"/>',
      '<nvpair id="f-p" name="passwd" value="(removed)"/>',
    ],
    [
      '<nvpair name="password" id="x" value="a b"/>',
      '<nvpair name="password" id="x" value="(removed)"/>',
    ],
    ['<nvpair value="geheim" name="passwd"/>', '<nvpair value="(removed)" name="passwd"/>'],
    ['fence_virsh --password=geheim --ip=x', 'fence_virsh --password=(removed) --ip=x'],
    ['op_secret: geheim', 'op_secret: (removed)'],
    ['passwd="ge heim" next', 'passwd=(removed) next'],
    ["password='ge heim' next", 'password=(removed) next'],
    ["pcs 'password=ge heim' next", "pcs 'password=(removed)' next"],
    ['auth 1\n1 sha1 geheim\n', 'auth 1\n1 sha1 (removed)\n'],
    ["printf 'auth 1\\n1 md5 geheim\\n'", "printf 'auth 1\\n1 md5 (removed)\\n'"],
    ['shared-secret "ge heim";', 'shared-secret (removed);'],
    [JSON.stringify('shared-secret "geheim";'), '"shared-secret (removed);"'],
    ['echo hacluster:geheim | chpasswd', 'echo hacluster:(removed) | chpasswd'],
    ["echo 'root:ge heim' | sudo chpasswd", "echo 'root:(removed)' | sudo chpasswd"],
    ['echo "root:ge heim"|chpasswd', 'echo "root:(removed)"|chpasswd'],
    ['pcs host auth -p geheim node1', 'pcs host auth -p (removed) node1'],
    ['pcs host auth node1 -u me -p geheim', 'pcs host auth node1 -u me -p (removed)'],
    ['fence_virsh --password geheim --ip x', 'fence_virsh --password (removed) --ip x'],
    ['{"password":"ge\\"heim","ip":"x"}', '{"password":"(removed)","ip":"x"}'],
  ])('removes the secret from: %s', (text, expected) => {
    expect(redact(text)).toBe(expected);
    // Logs are redacted when they are written and again for a report.
    expect(redact(expected)).toBe(expected);
  });

  // In these cases, § stands for the secret.
  it.each([
    'fence_ipmilan -a 10.0.0.1 -l admin -P -p § -o status',
    'fence_ipmilan -p§',
    'fence_ipmilan -vp §',
    'fence_ipmilan 2>&1 -p §',
    'fence_ipmilan --hexadecimal-kg=§',
    '{"script":"true\\nipmitool -P §","exitCode":0}',
    "printf 'node node1\\nstonith_host * baytech §\\n' > ha.cf",
    'crm_resource -r fence -p password -v §',
    'crm_resource -r fence --set-parameter passwd --parameter-value §',
    'crm resource param fence set passwd §',
    'iscsiadm -m node -n node.session.auth.password -v §',
    'com2sec local localhost §',
    'createUser ada SHA §',
    'set httpd port 2812 allow admin:§',
    'curl -u :§ -U ada+lab@example.org:§ http://bmc/',
    '{"script":"curl -u \\"a:§\\" http://bmc/"}',
    'http_proxy=a:§@proxy:3128 curl -x a:§@proxy:3128 http://bmc/',
    'http://ada@example.org:§@proxy/',
    "echo 'root:§' | sudo /usr/sbin/chpasswd",
    'sudo /usr/sbin/fence_ilo4 -a bmc \\\n  -p §; mkdir -p /srv',
    'ssh -p 2222 node1 "fence_ipmilan -p §"',
    'fence_apc_snmp -a pdu -c § -P § -n 1',
    'fence_apc_snmp --community § --snmp-priv-passwd=§',
    '<nvpair name="community" value="§"/>',
    'pcs stonith create pdu fence_apc_snmp ip=pdu community=§',
    'ipmitool -I lanplus -p 623 -U admin -P § power status',
    'ipmitool -k § -y § sel list',
    'ipmipower -h bmc -u admin -p § --stat',
    'snmpwalk -v2c -c § pdu',
    'snmpget -v3 -a SHA -A § -x AES -X § pdu sysName.0',
    'rocommunity § 10.0.0.0/8',
    'curl -u a:§ http://bmc/',
    "curl 'http://bmc/?a&b' -sku 'a:§'",
    'curl --user "a:§" --proxy-user=b:§ http://bmc/',
    'https_proxy=http://a:§@proxy:3128/',
    "curl -H 'Authorization: §' http://bmc/",
    '{"Proxy-Authorization": "§"}',
    'api_key=§',
    'sshpass -p § ssh -p 22 node1',
    'sshpass -v -p§ scp -p file node1:',
    'pcs cluster auth node1 -u hacluster -p§',
    'useradd -m -p § ada',
    'mysql -u root -p§ shop',
    'stonith -t apcmaster -p § node2',
    "chpasswd <<< 'hacluster:§'",
    'chpasswd <<EOF\nhacluster:§\nEOF',
    'echo § | passwd --stdin hacluster',
    'stonith_host node1 external/ipmi §\nnode node1',
    "echo 'stonith_host * baytech §' >> /etc/ha.d/ha.cf",
  ])('removes the secret from: %s', (template) => {
    const expected = template.replaceAll('§', '(removed)');
    expect(redact(template.replaceAll('§', 'ge@heim1'))).toBe(expected);
    expect(redact(expected)).toBe(expected);
  });

  it.each([
    ["ipmitool -P 'ge heim;1' power on", 'ipmitool -P (removed) power on'],
    ['fence_ipmilan -p "ge|heim" -o on', 'fence_ipmilan -p (removed) -o on'],
    ['fence_ipmilan -p ge\\ heim\\;1 -o on', 'fence_ipmilan -p (removed) -o on'],
    ["fence_ipmilan -p 'ge'\\''heim' -o on", 'fence_ipmilan -p (removed) -o on'],
    ['fence_ipmilan -p "ge\\"heim" -o on', 'fence_ipmilan -p (removed) -o on'],
    ['pcs stonith update f "password=ge heim"', 'pcs stonith update f "password=(removed)"'],
    ["sshpass -p 'ge heim' ssh node1", 'sshpass -p (removed) ssh node1'],
    ["curl -u a:'ge heim' http://bmc/", 'curl -u a:(removed) http://bmc/'],
    ['Authorization: Basic YTpi\nHost: bmc', 'Authorization: (removed)\nHost: bmc'],
    ['stonith_host * baytech 10.0.0.3 admin geheim', 'stonith_host * baytech (removed)'],
  ])('removes a secret that contains spaces or shell operators: %s', (text, expected) => {
    expect(redact(text)).toBe(expected);
    expect(redact(expected)).toBe(expected);
  });

  it.each([
    'ssh -p 2222 node1 mkdir -p /srv',
    'which fence_ipmilan && mkdir -p /srv',
    "ssh node1 'fence_ipmilan -h'; mkdir -p '/srv'",
    'fence_xvm -p 1229 -o list',
    'ipmitool -p 623 power status',
    'sshpass -e ssh -p 22 node1',
    'mysql -p shop',
    'curl -u ada http://bmc:8080/a@b',
    'token: 3000',
    '{"evidence":"stonith_host * baytech (removed)","status":"failed"}',
    'crm_resource -r vip -p ip -v 192.168.56.100',
    'ssh://ada@bmc:22/',
    'https_proxy=http://proxy:3128/',
    'stonith_host * meatware node1 node2',
    '<nvpair id="vip-ip" name="ip" value="192.168.56.100"/>',
    'crypto_cipher: none',
    'Failed password for invalid user',
    'node1 is online',
    'verify-alg sha1;',
    'pcs host auth node1; mkdir -p /srv',
  ])('leaves harmless text unchanged: %s', (text) => {
    expect(redact(text)).toBe(text);
  });
});
