/* Gray and Lamport's TwoPhase specification for N resource managers, as tests/two_phase_commit.py has it.
   Each action is one indivisible step of a single process, so SPIN stores exactly the specification's states. */

#define WORKING 0
#define PREPARED 1
#define COMMITTED 2
#define ABORTED 3

byte rm[N];
byte tm = WORKING;
/* Bit i says that resource manager i has sent Prepared, or that the transaction manager has received it. Messages are
   never removed, so `tm` also says whether Commit or Abort has been sent. */
byte sent, received;

#define ACTIONS(i) \
  :: d_step { i < N && rm[i % N] == WORKING -> rm[i % N] = PREPARED; sent = sent | (1 << i) } \
  :: d_step { i < N && rm[i % N] == WORKING -> rm[i % N] = ABORTED } \
  :: d_step { i < N && tm != WORKING -> rm[i % N] = tm } \
  :: d_step { i < N && tm == WORKING && (sent & (1 << i)) -> received = received | (1 << i) }

active proctype protocol() {
  do
  :: d_step { tm == WORKING && received == (1 << N) - 1 -> tm = COMMITTED }
  :: d_step { tm == WORKING -> tm = ABORTED }
  ACTIONS(0) ACTIONS(1) ACTIONS(2) ACTIONS(3) ACTIONS(4) ACTIONS(5)
  od
}
