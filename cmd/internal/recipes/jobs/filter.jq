.payload.exit != 0
