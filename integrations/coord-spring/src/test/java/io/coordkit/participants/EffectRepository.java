package io.coordkit.participants;

import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;

interface EffectRepository extends JpaRepository<Effect, String> {
    @Modifying
    @Query("UPDATE total SET tries = tries + ?2 WHERE id = ?1")
    void add(int id, int change);
}
