import ctypes

libc = ctypes.CDLL(None, use_errno=True)


def checked(result):
    if result == -1:
        raise OSError(ctypes.get_errno(), 'failed')
    return result


class Family:
    def __init__(self, chance, seed):
        self.chance = chance
        self.seed = seed
        self.pick = lambda *values: chance.choice(values)

    def bits(self, *flags):
        return sum(flag for flag in flags if self.chance.random() < 0.3)

    def step(self, call, *arguments):
        return arguments, lambda: call(*arguments)

    def settle(self):
        pass
