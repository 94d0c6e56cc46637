"""On-call drills: the capstone's bank has an outage, and the learner has to stop it without being told the cause.

An incident changes one or two inputs of the model, such as how long a dependency takes. Its symptoms, and the effect of
every action, follow from queues, retries, a cache, and replication. The engine doesn't know which action is right.

    system      the services, their capacity, and the SLO
    queueing    what a pool of threads with a bounded queue does under a given load
    incidents   the kinds of incident, which are data (`incidents.toml`)
    scenario    one incident with its location, timing, size, and red herrings chosen by a seed
    changes     the log of recent deploys and configuration pushes
    actions     what the learner can do, and the action log's format
    controls    the settings that those actions change, after a delay
    faults      what the scenario's faults do to the model's inputs at a given time
    engine      advances the bank by one step, and returns a `frames.Frame` of measurements
    telemetry   the graphs; `logs` and `traces` sample the same frames
    drill       pages the learner, and replays an action log
    responder   plays a drill with `runbook`, which sees only the telemetry
    effects     judges each action by replaying the drill without it
    debrief     scores a run against doing nothing and against that runbook
    cleanup     finds the mitigations that a run left in place
"""
