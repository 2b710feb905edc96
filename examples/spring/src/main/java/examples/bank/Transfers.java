package examples.bank;

import static jakarta.persistence.LockModeType.PESSIMISTIC_WRITE;

import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The business code. It knows nothing of Coordkit. */
@Service
@SuppressWarnings("NullAway.Init") // Spring sets the fields
public class Transfers {
    @PersistenceContext(unitName = "north")
    EntityManager north;

    @PersistenceContext(unitName = "south")
    EntityManager south;

    @Transactional
    public void transfer(String payer, String payee, long amount) {
        Account from = north.find(Account.class, payer, PESSIMISTIC_WRITE);
        Account to = south.find(Account.class, payee, PESSIMISTIC_WRITE);
        to.balance += amount;
        south.flush();
        if (from.balance < amount) {
            throw new IllegalStateException(payer + " has only " + from.balance);
        }
        from.balance -= amount;
    }

    /** Gives Ann 100 in the north, and Bob 100 in the south. */
    @Transactional
    public void openAccounts() {
        north.merge(account("Ann"));
        south.merge(account("Bob"));
    }

    private static Account account(String name) {
        Account account = new Account();
        account.name = name;
        account.balance = 100;
        return account;
    }

    @Transactional(readOnly = true)
    public String balances() {
        return "Ann has " + north.find(Account.class, "Ann").balance + ", and Bob has "
                + south.find(Account.class, "Bob").balance;
    }
}
