"""A chat's back end on the Claude Agent SDK. Each prompt gets one turn, and a chat's prompts run in order.

    python claude_chat.py                 runs the worker
    python claude_chat.py CHAT ID TEXT    stores a prompt; repeating an ID within a day stores nothing new

The answers go to the queue "answers". A prompt whose turn was cut off by a crash is not sent again.
After SIGTERM, running turns get ten minutes to finish.
"""

import asyncio
import signal
import sys
import uuid
from collections.abc import AsyncIterator
from typing import Any

from claude_agent_sdk import ClaudeAgentOptions, ResultMessage, get_session_messages, query

import tundish

box = tundish.open_async()


async def submit(chat: str, client_id: str, text: str) -> None:
    session = uuid.uuid5(uuid.NAMESPACE_URL, "my-app/chats/" + chat)
    message = str(uuid.uuid5(session, client_id))
    prompt = {"id": client_id, "text": text, "session": str(session), "uuid": message}
    await box.publish("prompts", prompt, key=chat, dedupe=message)


async def take_turn(job: tundish.Delivery) -> None:
    prompt = job.payload

    async def answer(text: str | None, ok: bool) -> None:  # only the first answer to a prompt is stored
        await box.publish("answers", {"id": prompt["id"], "ok": ok, "text": text}, key=job.key, dedupe=prompt["uuid"])

    async def messages() -> AsyncIterator[dict[str, Any]]:
        yield {"type": "user", "uuid": prompt["uuid"], "message": {"role": "user", "content": prompt["text"]}}

    history = await asyncio.to_thread(get_session_messages, prompt["session"])
    if any(message.uuid == prompt["uuid"] for message in history):
        await answer("The turn was interrupted.", ok=False)
        return

    options = ClaudeAgentOptions(
        resume=prompt["session"] if history else None,
        session_id=None if history else prompt["session"],
        verbatim_prompts=True,  # otherwise /name runs a command, and @path attaches any file of this machine
        env={"CLAUDE_CODE_DISABLE_BACKGROUND_TASKS": "1"},  # otherwise the answer comes before a subagent's findings
        max_buffer_size=64 << 20,  # bytes of one event; the default is too small for an image that the agent reads
    )
    async for event in query(prompt=messages(), options=options):
        if isinstance(event, ResultMessage):
            await answer(event.result, ok=not event.is_error)


async def main() -> None:
    async with box:
        if sys.argv[1:]:
            await submit(*sys.argv[1:])
        else:
            loop = asyncio.get_running_loop()
            signal.signal(signal.SIGTERM, lambda *_: asyncio.run_coroutine_threadsafe(box.close(), loop))
            await box.consume("claude", take_turn, queue="prompts", order_by_key=True, workers=8, drain="10m")


if __name__ == "__main__":
    asyncio.run(main())
