/* What the files of the scheduler share. */
#include "../shared.h"

/* scheduler.c */
_Noreturn void fail(const char *what, int error);
void pass(enum kind kind, int id, const char *bytes, size_t size);
void require(bool holds, const char *what);

/* connections.c */
void beginConnections(void);
void addConnection(int id, int fd, int64_t credit);
void openConnection(struct record order, const char *bytes);
void serveConnection(struct record order, const char *bytes);
void collectEvents(void);
void forgetClosedListeners(void);
void closeAllConnections(void);

/* patience.c */
enum { SLICE_MS = 100 };
void limitComputing(int limitMs);
void beginMoment(void);
void beginTurn(void);
void endSlice(void);

/* sandbox.c */
void enterSandbox(char **visible);
