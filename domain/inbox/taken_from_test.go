package inbox

import "testing"

// Rules: ACK-1.10
func TestTakenFromFindsTheSubscriptionThatDelivered(t *testing.T) {
	for _, tt := range []struct {
		name string
		all  []Delivery
		want string
		ok   bool
	}{
		{"none", nil, "", false},
		{"one matches", []Delivery{{"a", false, false}, {"b", false, true}}, "b", true},
		{"both match", []Delivery{{"a", false, true}, {"b", false, true}}, "", false},
		{"a record counts more", []Delivery{{"a", true, false}, {"b", false, true}}, "a", true},
		{"records in both", []Delivery{{"a", true, true}, {"b", true, false}}, "", false},
		{"neither", []Delivery{{"a", false, false}, {"b", false, false}}, "", false},
	} {
		if got, ok := TakenFrom(tt.all); ok != tt.ok || ok && got != tt.want {
			t.Errorf("%s: %q, %t", tt.name, got, ok)
		}
	}
}
