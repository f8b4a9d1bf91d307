import { expect, test } from 'vitest';
import { installAdvice } from '../../../../src/harness/support/install-advice.ts';
import { userNamespaceRemedy } from '../../../../src/harness/support/user-namespaces.ts';

test.each([
  ['Redis', 'apt', 'apt-get install redis-server'],
  ['Redis', 'brew', 'brew install redis'],
  ['libfaketime', 'dnf', 'dnf install libfaketime'],
  ['PgBouncer', 'conda', 'install PgBouncer'],
])('the advice for %s with %s is "%s"', (program, manager, advice) => {
  expect(installAdvice(program, manager)).toBe(advice);
});

test.each([
  [{ 'kernel.apparmor_restrict_unprivileged_userns': '1' }, /sysctl kernel.apparmor\w+=0$/],
  [{ 'kernel.unprivileged_userns_clone': '0', 'user.max_user_namespaces': '0' }, /clone=1 user\./],
  [{ 'user.max_user_namespaces': '9000' }, /--privileged/],
])('with %j, the remedy matches %s', (settings, remedy) => {
  expect(userNamespaceRemedy((name) => settings[name])).toMatch(remedy);
});
