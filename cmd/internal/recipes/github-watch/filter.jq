.payload.text != null
