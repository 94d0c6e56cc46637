"""Nobody would type a card into the time."""

CHECK = "audit.cards"
REPLACE = [("masked, line)", 'masked, line) + " | " + event["when"]')]
