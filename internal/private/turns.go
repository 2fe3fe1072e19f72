package private

import "context"

// Turns is what a deliverer offers if its receiver can say whether an agent is working (OUT-23).
type Turns interface {
	// IsBusy reports whether a session is in a turn, or is about to begin one. It returns within seconds. False
	// rests on what the receiver has said after the call began. An error is marked like that of a send, and is
	// never ambiguous.
	IsBusy(ctx context.Context, session string) (bool, error)
}

// TurnsOffer carries Turns. It is not an [Offer], whose method would hide that of a verifier in the same deliverer.
type TurnsOffer struct{ value Turns }

// OfferTurns returns a TurnsOffer that carries t.
func OfferTurns(t Turns) TurnsOffer { return TurnsOffer{t} }

func (o TurnsOffer) offeredTurns() Turns { return o.value }

// TurnsOf returns the Turns that a deliverer offers, or nil.
func TurnsOf(deliverer any) Turns {
	if o, ok := deliverer.(interface{ offeredTurns() Turns }); ok {
		return o.offeredTurns()
	}
	return nil
}
