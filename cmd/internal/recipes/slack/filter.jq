.payload.event | .bot_id == null and .subtype != "bot_message" and (.type == "app_mention"
or (.type == "message" and .channel_type == "im" and (.subtype | IN(null, "file_share", "thread_broadcast"))))
