package records

import (
	"os"
	"testing"
	"time"
)

// Rules: WATCH-14.6
func TestALookIsGrantedOnceInItsInterval(t *testing.T) {
	store := &Store{folder: t.TempDir()}
	if !store.ClaimLook(t.Context(), time.Minute) || store.ClaimLook(t.Context(), time.Minute) {
		t.Fatal("not exactly the first look is granted")
	}
	earlier := time.Now().Add(-time.Minute)
	if err := os.Chtimes(store.file(lookedFile), earlier, earlier); err != nil || !store.ClaimLook(t.Context(), time.Minute) {
		t.Errorf("no look is granted after the interval (%v)", err)
	}
}
