"""What a signal does to a call, and what its handler may do."""

from __future__ import annotations

import pathlib

import pytest
from conftest import Command, payloads, python


# Ctrl-C reaches the whole group of the terminal. It comes again until it is noticed.
CTRL_C = """
def interrupted(*_):
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    raise KeyboardInterrupt
def interrupt(begun):
    while not begun(): pass
    while signal.getsignal(signal.SIGINT) is interrupted:
        os.killpg(0, signal.SIGINT)
        time.sleep(0.05)
signal.signal(signal.SIGINT, interrupted)
box.publish('q', 'first')
child = box._core.child
"""


# Rules: PY-3.3
def test_ctrl_c_in_a_write(path: pathlib.Path, command: Command) -> None:
    """The pipe is full when it comes."""
    code = """
os.kill(child.process.pid, signal.SIGSTOP)
threading.Thread(target=interrupt, args=[lambda: not select.select([], [child.to], [], 0)[1]]).start()
try: box.publish('q', 'x' * 5_000_000)
except KeyboardInterrupt: print('interrupted')
os.kill(child.process.pid, signal.SIGCONT)
box.publish('q', 'last')
assert box._core.child is child
"""
    done = python(CTRL_C + code, path)
    assert (done.stdout, done.stderr, done.returncode) == ("interrupted\n", "", 0)
    assert payloads(command) == ["first", "x" * 5_000_000, "last"]


# Rules: PY-3.3
def test_ctrl_c_in_a_pull(path: pathlib.Path, command: Command) -> None:
    code = """
next(box.pull('news'))
threading.Thread(target=interrupt, args=[lambda: child.calls]).start()
try: next(box.pull('news', wait=600))
except KeyboardInterrupt: print('interrupted')
box.publish('q', 'last')
print(next(box.pull('news', wait=60)).payload)
assert box._core.child is child
"""
    done = python(CTRL_C + code, path)
    assert (done.stdout, done.stderr, done.returncode) == ("interrupted\nlast\n", "", 0)


# Rules: PY-3.7
def test_signal_that_does_not_wake_the_main_thread(path: pathlib.Path) -> None:
    """The system may give a signal to any thread. Here it is that of the job."""
    code = """
def handle(job):
    time.sleep(0.2)  # lets the main thread begin to wait
    signal.pthread_kill(threading.get_ident(), signal.SIGTERM)
def stop(*_):
    raise SystemExit(7)
signal.signal(signal.SIGTERM, stop)
box.publish('q', 1)
with box:
    box.consume('jobs', handle, queue='q')
"""
    done = python(code, path)
    assert (done.stderr, done.returncode) == ("", 7)


# With sys.setprofile(step), the signal comes when so many steps are left.
STEP = """
import sys
def step(*_):
    global left
    left -= 1
    if left == 0: signal.raise_signal(signal.SIGUSR1)
def lets_a_handler_run(event, function):
    # Python runs no handler just before a call of C, such as the one that releases a lock, or just after __enter__.
    return event != 'c_call' and (event != 'c_return' or function.__name__ != '__enter__')
signal.signal(signal.SIGUSR1, lambda *_: handler())
at = left = 0
"""


# Rules: PY-3.3, PY-3.9
@pytest.mark.parametrize("size", [10, 400_000], ids=["one write", "several writes"])
def test_ctrl_c_at_each_step_of_a_write(path: pathlib.Path, command: Command, size: int) -> None:
    """An interrupted request is stored whole or not at all, and harms no later one."""
    code = f"""
def handler():
    raise KeyboardInterrupt
send = tundish._child.Child._send
def send_in_steps(*arguments):
    sys.setprofile(lambda _, event, function: lets_a_handler_run(event, function) and step())
    try: send(*arguments)
    finally: sys.setprofile(None)
box.publish('q', 0)
child = box._core.child
while left <= 0:
    left = at = at + 1
    tundish._child.Child._send = send_in_steps
    try: box.publish('q', [at, 'x' * {size}])
    except KeyboardInterrupt: pass
    tundish._child.Child._send = send
    box.publish('q', at)
assert box._core.child is child
"""
    done = python(STEP + code, path)
    assert (done.stderr, done.returncode) == ("", 0)

    stored = payloads(command)
    steps = [value for value in stored if isinstance(value, int)]
    interrupted = [value for value in stored if isinstance(value, list)]
    assert len(steps) > 10 and steps == list(range(len(steps)))
    # Only an interruption before the request is queued keeps it from the child.
    assert len(interrupted) > 5 and interrupted == [[step, "x" * size] for step in steps[-len(interrupted) :]]


# Rules: PY-3.3
def test_ctrl_c_at_each_step_of_a_publish(path: pathlib.Path, command: Command) -> None:
    """It leaves no lock held, so the same child answers the next call."""
    code = """
def handler():
    raise KeyboardInterrupt
def step_outside_generators(frame, event, function):
    # An exception from this function would skip a generator's own handlers, unlike that of a real signal.
    if lets_a_handler_run(event, function) and not frame.f_code.co_flags & inspect.CO_GENERATOR: step()
import inspect
box.publish('q', 0)
child = box._core.child
while left <= 0:
    left = at = at + 1
    try:
        sys.setprofile(step_outside_generators)
        box.publish('q', -at)
        sys.setprofile(None)
    except KeyboardInterrupt: pass
    box.publish('q', at)
    assert box._core.child is child and not box._core.here.calling
"""
    done = python(STEP + code, path)
    assert (done.stderr, done.returncode) == ("", 0)

    stored = payloads(command)
    completed = [value for value in stored if value >= 0]
    assert len(completed) > 50 and completed == list(range(len(completed)))
    assert len(set(stored)) == len(stored)


# Rules: PY-3.5
def test_signal_handler_publishes_while_a_box_looks_for_inherited_children(path: pathlib.Path) -> None:
    code = """
def handler():
    kept.append(box._core.interrupting())
    tundish._run._wait(kept[-1].publish('q', 'handler', None, None, None, None, None))
kept = []
box.publish('q', 0)
while left <= 0:
    left = at = at + 1
    kept.clear()
    sys.setprofile(step)
    tundish._child.forget_inherited()
    sys.setprofile(None)
print(at > 5)
"""
    done = python(STEP + code, path)
    assert (done.stdout, done.stderr, done.returncode) == ("True\n", "", 0)


# Rules: PY-3.5
def test_signal_handler_uses_the_box(path: pathlib.Path, command: Command) -> None:
    """The signal comes at every third step of a publish, also while that holds a lock."""
    code = """
def handler():
    box.publish('q', 'handler')
    if at % 2: box.close()
box.publish('q', 0)
while left <= 0:
    left = at = at + 3
    sys.setprofile(step)
    box.publish('q', at)
    sys.setprofile(None)
"""
    done = python(STEP + code, path)
    assert (done.stderr, done.returncode) == ("", 0)
    stored = payloads(command)
    interrupted = [value for value in stored if value != "handler"]
    assert len(interrupted) > 20 and interrupted == list(range(0, 3 * len(interrupted), 3))
    assert stored.count("handler") == len(interrupted) - 2  # neither the first nor the last was interrupted


# Rules: PY-3.5
def test_signal_handler_closes_a_box_that_closes(path: pathlib.Path, command: Command) -> None:
    """The signal comes at every step of close, also while that holds a lock."""
    code = """
def handler():
    box.close()
while left <= 0:
    left = at = at + 1
    box.publish('q', at)
    sys.setprofile(step)
    box.close()
    sys.setprofile(None)
"""
    done = python(STEP + code, path)
    assert (done.stderr, done.returncode) == ("", 0)
    assert len(payloads(command)) > 10


# Rules: PY-3.5
def test_fork_during_the_call_of_a_signal_handler(
    tmp_path: pathlib.Path, path: pathlib.Path, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The handler's process answers after the fork, and its call ends before the fork does."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "program").write_text(
        "#!/bin/sh\nif ! mkdir first 2>/dev/null; then\n"
        'touch begun; until test -e forked; do sleep 0.01; done; fi\nexec "$TUNDISH_PROGRAM" "$@"\n'
    )
    (tmp_path / "program").chmod(0o755)
    code = """
import warnings
warnings.simplefilter('ignore')  # of a fork beside threads
def handler(*_):
    signal.signal(signal.SIGUSR1, signal.SIG_IGN)
    box.publish('q', 'handler')
def fork():
    global pid
    while not box._core.child.calls: pass
    while not os.path.exists('begun'):
        os.kill(os.getpid(), signal.SIGUSR1)
        time.sleep(0.05)
    pid = os.fork()
    if pid == 0:
        time.sleep(30)
        os._exit(0)
    open('forked', 'w').close()
signal.signal(signal.SIGUSR1, handler)
box = tundish.open(box._core.launch.arguments[2], name='w', program='./program')
box.publish('q', 'first')
next(box.pull('news'))
threading.Thread(target=fork).start()
print(next(box.pull('news', wait=600)).payload)
assert os.waitpid(pid, os.WNOHANG) == (0, 0)  # it still lives
os.kill(pid, signal.SIGKILL)
os.waitpid(pid, 0)
"""
    done = python(code, path)
    assert (done.stdout, done.stderr, done.returncode) == ("handler\n", "", 0)
