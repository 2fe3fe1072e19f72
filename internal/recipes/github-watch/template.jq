.payload.text
