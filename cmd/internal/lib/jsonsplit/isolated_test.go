package jsonsplit

import _ "github.com/tundish-go/tundish/internal/test/isolated"
