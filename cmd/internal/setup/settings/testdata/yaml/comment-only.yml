# handlers of mine
