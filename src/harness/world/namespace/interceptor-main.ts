/** The program that runs an interceptor in the namespace of a node. It ends with the harness. */
import { messageOf } from '../../../base/thrown.ts';
import { Interceptor, type InterceptorTask } from '../real/interceptor.ts';

const interceptor = new Interceptor();

process.on('message', (task: InterceptorTask) => {
  interceptor.carryOut(task).then(
    (answer) => process.send?.(answer),
    (error: unknown) => process.send?.(messageOf(error)),
  );
});
process.on('disconnect', () => process.exit());
