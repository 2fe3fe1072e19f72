package capture

import (
	"fmt"
	"strings"
	"testing"
)

// Rules: OUT-15.17, WORK-3.4
func TestOutputWithASecretOfTheEnvironmentIsWithheld(t *testing.T) {
	for _, tt := range []struct {
		name, value, printed string
		isWithheld           bool
	}{
		{"GH_TOKEN", "abcdef123", "abcdef123", true},
		{"DATABASE_URL", "postgres://shop:s3%40cret@db/shop", "postgres://shop:s3%40cret@db/shop", true},
		{"REDIS_URL", "redis://:s3cret@cache:6379", "redis://:s3cret@cache:6379", true},
		{"DATABASE_URL", "postgres://shop@db:5432/shop", "postgres://shop@db:5432/shop", false},
		{"DATABASE_URL", "postgres://shop:orders@db/shop", "the table of orders", false},
		{"REMOTE", "git@example.com:shop.git", "git@example.com:shop.git", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv(tt.name, tt.value)
			tail := NewTail()
			fmt.Fprintln(tail, "cannot use", tt.printed)
			for _, text := range []string{tail.Quote(), tail.LastLine(), tail.Censor(tail.Text())} {
				if strings.Contains(text, tt.printed) == tt.isWithheld {
					t.Errorf("got %q; want it withheld: %t", text, tt.isWithheld)
				}
			}
		})
	}
}
