"""The differential test: one mail server runs alone, and its twin runs behind the proxy."""
