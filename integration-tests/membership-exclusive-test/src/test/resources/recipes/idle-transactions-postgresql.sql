SELECT pid AS id, client_addr, now() - state_change AS idle FROM pg_stat_activity
WHERE state = 'idle in transaction' AND datname = current_database();
