/* What the files of the scheduler share. */
#include "../shared.h"

/* scheduler.c */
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

/* sandbox.c */
void enterSandbox(char **visible);
