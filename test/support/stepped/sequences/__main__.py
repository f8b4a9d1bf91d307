"""
python3 sequences FIRST COUNT [native]

Generates a sequence of system calls for each seed, and prints each call with its result. The lines have to be the same on Linux and in the
simulation. A native run needs a network namespace of its own.
"""
import errno, os, random, shutil, sys, traceback
from files import Files
from locks import Locks
from polling import Polling
from signals import Signals
from sockets import Sockets, prepare_network

FAMILIES = [Files, Sockets, Polling, Locks, Sockets, Signals]
STEPS = 60


def run(seed):
    """A family has a method for each call, whose name begins with `do_`. That returns the arguments to show, and a function."""
    chance = random.Random(seed)
    family = FAMILIES[seed % len(FAMILIES)](chance, seed)
    names = [name for name in dir(family) if name.startswith('do_')]
    # Each sequence prefers other calls.
    weights = [chance.choice([0, 1, 1, 4]) + getattr(family, 'WEIGHTS', {}).get(name, 0) for name in names]
    lines = []
    for name in chance.choices(names, weights, k=STEPS):
        step = getattr(family, name)()
        if step is None:
            continue
        try:
            result = step[1]()
        except OSError as error:
            result = errno.errorcode[error.errno]
        lines.append(f'{seed} {name[3:]} {step[0]} = {result}\n')
        family.settle()
    os.write(1, ''.join(lines).encode())


first, count = map(int, sys.argv[1:3])
if sys.argv[3:] == ['native']:
    prepare_network()
for seed in range(first, first + count):
    os.mkdir('work')
    child = os.fork()
    if child == 0:
        try:
            os.chdir('work')
            run(seed)
        except BaseException:
            traceback.print_exc(file=sys.stdout)
            sys.stdout.flush()
        os._exit(0)
    print(seed, 'ended', os.waitpid(child, 0)[1], flush=True)
    shutil.rmtree('work')
